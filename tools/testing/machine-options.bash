# Reads the options of bin/in-machine and bin/in-user-mode, and leaves the program and its arguments. The caller defines usage.
# shellcheck shell=bash disable=SC2034
minutes=60
if [ "${1:-}" = --minutes ] && [[ ${2:-} =~ ^[1-9][0-9]*$ ]]; then
  minutes=$2
  shift 2
fi
output=''
if [ "${1:-}" = --output ] && [ -d "${2:-}" ]; then
  output=$(realpath "$2")
  shift 2
fi
disks=()
while [ "${1:-}" = --disk ] && [ -f "${2:-}" ]; do
  disks+=("$2")
  shift 2
done
case ${1:-} in
  -h | --help) usage; exit 0 ;;
  /*) ;;
  *) usage >&2; exit 2 ;;
esac
