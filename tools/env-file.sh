# shellcheck shell=sh
# Reads .env as Docker Compose does. The script that sources this file defines `fail`.

# Runs an action on the variables whose names match a pattern:
#   print  writes NAME=VALUE for each, with a line break in a value as \n
#   omit   writes the file without them
#   check  names the first line whose value is not in the file itself, or that Compose cannot read
scan_env() {
  LC_ALL=C awk -v action="$1" -v wanted="^($2)\$" -v q="'" '
    function refuse(why) {
      if (action == "check") print "line " first (name == "" ? "" : " (" name ")") " " why
      exit
    }
    function next_line() {
      if ((getline) <= 0) refuse("has a quote that is never closed")
      raw = raw "\n" $0
      sub(/\r$/, "")
      return $0
    }
    function plain(text) {
      if (index(text, " #")) text = substr(text, 1, index(text, " #") - 1)
      sub(/[ \t]+$/, "", text)
      expands = text ~ /\$/
      return text
    }
    # Leaves what follows the closing quote in `rest`.
    function quoted(text, quote,    value, c, after) {
      for (;;) {
        if (text == "") { value = value "\\n"; text = next_line(); continue }
        c = substr(text, 1, 1); after = substr(text, 2, 1); text = substr(text, 2)
        if (c == quote) { rest = text; return value }
        if (c == "\\" && after == quote) { c = quote; text = substr(text, 2) }
        else if (quote != q && (c == "$" || (c == "\\" && after != "n"))) expands = 1
        if (c == "\\" && after == "\\") { c = c after; text = substr(text, 2) }
        value = value c
      }
    }
    {
      raw = $0; first = NR; name = ""; rest = ""; expands = 0
      if (NR == 1) sub(/^\357\273\277/, "")
      sub(/\r$/, ""); sub(/^[ \t]*(export[ \t]+)?/, "")
      if ($0 !~ /^(#|$)/) {
        if (!match($0, /^[][A-Za-z0-9_.-]+[ \t]*([=:]|$)/)) refuse("is not of the form NAME=VALUE")
        name = substr($0, 1, RLENGTH); text = substr($0, RLENGTH + 1)
        inherits = name !~ /[=:]$/
        sub(/[ \t]*[=:]?$/, "", name); sub(/^[ \t]+/, "", text)
        quote = substr(text, 1, 1)
        value = quote == q || quote == "\"" ? quoted(substr(text, 2), quote) : plain(text)
        if (rest !~ /^[ \t]*(#|$)/) refuse("has text after its closing quote")
      }
      if (name == "" || name !~ wanted) { if (action == "omit") print raw; next }
      if (inherits) refuse("has no value")
      if (expands) refuse("has a $ or a backslash. Write the value itself, in single quotes")
      if (action == "print") print name "=" value
    }' .env
}

# Call it before anything is changed, with a pattern for all the variables that the script reads.
check_env() {
  problem=$(scan_env check "$1")
  [ -z "$problem" ] || fail ".env: $problem. Nothing was changed."
}

value_of() { scan_env print "$1" | tail -n 1 | sed 's/^[^=]*=//'; }
