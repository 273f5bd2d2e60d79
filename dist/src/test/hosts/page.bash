# Types the commands of a page of the manual, which are its indented lines, so that page and test cannot differ.
# The caller sets root and work, and defines 'on NODE COMMAND'. It may set page.
# shellcheck shell=bash disable=SC2317
page=${page:-${root:?}/docs/start/installing.md}

commands_of_the_page() { awk '/^```/ { fenced = !fenced } !fenced && sub(/^    /, "")' "$page" | sort -u; }

# As root would type it in the directory that has the package.
as_written() { # node, command, and if it has a placeholder: that, and its value
  local command=$2
  grep -qxF -- "$command" <<<"$(commands_of_the_page)" || { echo "${page##*/} has no command '$command'"; return 1; }
  echo "$command" >>"${work:?}/typed"
  [ $# = 2 ] || command=${command/"$3"/"$4"}
  on "$1" env DEBIAN_FRONTEND=noninteractive sh -c "cd /root && $command"
}

typed_elsewhere=() # the commands that another test types

every_command_of_the_page_was_typed() {
  diff <(commands_of_the_page) <({ cat "$work/typed"; printf '%s\n' "${typed_elsewhere[@]}"; } | grep . | sort -u)
}
