#!/bin/sh
# Renders docs/diagrams/NAME.dot to docs/images/NAME.svg, where the served manual finds its pictures.
# It needs Graphviz, and Arial or Liberation Sans to measure the text.
set -eu
cd "$(dirname "$0")/../docs"

# A diagram has its own background, so it stays readable where a page's theme differs from the browser's.
# Use only these colors in a source, because no other has a dark variant. Each pair is LIGHT:DARK.
background=ffffff:16181d
text=1f2328:e6edf3
line=59636e:9ea7b3
box=f3f5f7:272b33
emphasis=dcebff:1b3252
healthy=d9f5e1:173a28
warning=fdf0c8:453510
final=ffe0de:4d2024

dark='<style>@media (prefers-color-scheme: dark) {'
for pair in $background $text $line $box $emphasis $healthy $warning $final; do
  dark="$dark [fill=\"#${pair%:*}\"]{fill:#${pair#*:}} [stroke=\"#${pair%:*}\"]{stroke:#${pair#*:}}"
done
dark="$dark }</style>"

# These options override a source's top-level `node [...]` and `edge [...]`, so set such attributes on each element.
font=Arial,Helvetica,sans-serif
for source in diagrams/*.dot; do
  svg=$(dot -Tsvg \
    -Gbgcolor='#ffffff' -Gpad=0.15 -Gfontname=$font -Gfontsize=10.5 -Gfontcolor='#1f2328' -Gcolor='#59636e' \
    -Nshape=box -Nstyle=rounded,filled -Nfillcolor='#f3f5f7' -Nmargin=0.12,0.07 \
    -Nfontname=$font -Nfontsize=10.5 -Nfontcolor='#1f2328' -Ncolor='#59636e' \
    -Earrowsize=0.7 -Efontname=$font -Efontsize=10 -Efontcolor='#1f2328' -Ecolor='#59636e' \
    "$source")
  printf '%s\n' "$svg" | sed -n '/^<svg/,$p' | sed -e '/^<!--/d' -e "s|^</svg>|$dark</svg>|" \
    >"images/$(basename "$source" .dot).svg"
done
