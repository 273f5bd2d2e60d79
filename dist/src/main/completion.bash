# Bash completion for Quorate's programs. Source it, or link it into /etc/bash_completion.d. Each program is asked for
# its completions at the first tab, so they match the installed version.
_quorate_load_completion() {
  complete -r "$1"
  # shellcheck disable=SC1090
  source <(quorate completion "${1##*/}" 2>/dev/null) && return 124 # bash: try again with what was loaded
}
complete -o default -F _quorate_load_completion ha-manager pct pve-firewall pveam pveceph pvecm pvenode pvereport pvesh pvesm pvesr pveum pveversion qm qmrestore quorate vzdump
