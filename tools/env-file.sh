# shellcheck shell=sh
# Lets Docker Compose 2.26 or later read .env. That needs no engine. The script that sources this file defines `fail`.
# `config --environment` would not do: it mixes in the shell's variables, and does not mark where a value ends.

# Prints the config of one stand-in service. The arguments are an env file, the service's fields, and a flag.
compose_config() {
  printf 'name: env\nservices: {env: {%s}}\n' "$2" | docker compose --file - --env-file "$1" config "$3"
}

# Prints each variable of an env file as one line of JSON, in the order of their names.
variables_of() {
  config=$(compose_config "$1" "image: env, env_file: $1" --format=json) || return
  printf '%s\n' "$config" | sed -n '/^ *"environment": {$/,/^ *}/{s/,$//;s/^ *\("[^"]*": "\)/\1/p;}'
}

# Call it before anything else in this file. Compose names the line that it cannot read.
check_env() {
  variables_of .env >/dev/null || fail 'Docker Compose, 2.26 or later, must be able to read .env. Nothing was changed.'
}

# Prints the value that .env gives a variable, whatever the shell's is. A line break is printed as \n.
# Assign the result to a variable, so that `set -e` stops the script if Compose fails.
value_of() (
  unset "$1"
  compose_config .env "image: \"=\${$1-}\"" --images 2>/dev/null |
    awk '{ printf "%s", NR == 1 ? substr($0, 2) : "\\n" $0 } END { print ""; exit !NR }' ||
    fail "Docker Compose could not read $1 from .env. Run this again."
)

# Prints NAME=VALUE for each variable whose name matches a pattern.
print_env() {
  variables=$(variables_of .env 2>/dev/null) || fail 'Docker Compose could not read .env. Run this again.'
  for name in $(printf '%s\n' "$variables" | cut -d '"' -f 2 | grep -Ex "$1"); do
    value=$(value_of "$name") || return
    printf '%s=%s\n' "$name" "$value"
  done
}

# Copies .env to a file, byte for byte, without the lines that set the variables whose names match a pattern.
copy_env_without() {
  mark=$(printf '\357\273\277')
  LC_ALL=C grep -aEv "^($mark)?[[:space:]]*(export[[:space:]]+)?($1)[[:space:]]*[=:]" .env >"$2" || true
  if [ "$(variables_of "$2" 2>/dev/null)" != "$(variables_of .env 2>/dev/null | grep -Ev "^\"($1)\":")" ]; then
    rm "$2"
    fail ".env: rewriting $1 would change other variables. Set each on one line, and use it in no other value. Nothing was changed."
  fi
}
