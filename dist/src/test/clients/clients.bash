# Steps for bin/test-clients and bin/test-installation: clients that others wrote for Proxmox VE's API, unchanged, against
# one of their hosts. Each runs in that host's network namespace, from which only the hosts can be reached.
# The clients are those of Debian 12 on any build machine: Debian 13 has no Packer, and other Ansible modules.
#     source hosts.bash ...; source clients.bash NODE
# shellcheck shell=bash disable=SC2317
: "${root:?}" "${work:?}" "${password:?}"
readonly served=$1 robot=robot@pve watched=900 port=8006
readonly scripts=$root/dist/src/test/clients
readonly libraries=${XDG_CACHE_HOME:-$HOME/.cache}/quorate/clients
independent+=(jq_reads_what_pvesh_writes proxmoxer_leads_a_guest_through_its_life ansible_plays_the_life_of_a_guest
  ansible_creates_starts_lists_and_removes_a_guest fence_pve_switches_a_guest proxmox_api_pauses_a_guest_and_opens_its_screen
  iobroker_switches_a_guest_and_reads_its_node centreon_watches_node_storage_and_guest packer_builds_a_template
  proxmoxer_manages_a_container ansible_manages_a_container)

readonly client_packages='python3-proxmoxer, ansible-core, fence-agents, packer, genisoimage, nodejs,
  centreon-plugins, libwww-perl, liblwp-protocol-https-perl, libjson-xs-perl, libdatetime-perl'

# Of Ansible's collections one is enough: Debian's package has a hundred, and compiles them for a minute.
community_general() { # the clients' root file system
  [ ! -e "$1/opt/ansible" ] || return 0
  rm -rf "$1/opt/unpacking"
  mkdir -p "$1/opt/unpacking"
  chroot "$1" sh -ec 'cd /opt/unpacking; apt-get -qq update; apt-get -q -o APT::Sandbox::User=root download ansible'
  dpkg-deb --fsys-tarfile "$1"/opt/unpacking/*.deb |
    tar -x -C "$1/opt/unpacking" --wildcards --strip-components=5 '*/ansible_collections/community/general/*'
  rm "$1"/opt/unpacking/*.deb
  mv "$1/opt/unpacking" "$1/opt/ansible"
}

clients_are_fetched() {
  "$root/bin/require-node"
  "$root/bin/debian-root" bookworm "${client_packages//$'\n'/}" clients >"$work/clients"
  mkdir -p "$libraries"
  exec 9>"$libraries/lock"
  flock 9
  community_general "$(<"$work/clients")"
  if ! cmp -s "$scripts/package-lock.json" "$libraries/installed"; then
    cp "$scripts"/{package.json,package-lock.json,.npmrc} "$libraries/"
    (cd "$libraries" && npm ci --no-progress --loglevel=error)
    cp "$scripts/package-lock.json" "$libraries/installed"
  fi
}

# The test's directories have the same paths there, in the mount namespace that 'ip netns exec' makes.
in_clients_root() { # command
  # shellcheck disable=SC2016
  ip netns exec "$(space "$served")" bash -ec '
    for directory in /dev /proc "$1" "$2" "$3"; do mkdir -p "$0$directory"; mount --rbind "$directory" "$0$directory"; done
    exec chroot "$0" "${@:4}"' "$(<"$work/clients")" "$work" "$scripts" "$libraries" "$@"
}

# An image that boots into a system which does one thing: it switches the machine off when its power button is pressed.
smallest_system() { # file
  local at=$work/system
  mkdir -p "$at"
  # The chipset's registers for that begin at 0x600: pressed, listen, off.
  { printf '\xfb\xba\x02\x06\xb8\x00\x01\xef'       # sti; out 0x602, 1 << 8
    printf '\xb2\x00\xf4\xed\xf6\xc4\x01\x74\xf9' # again: hlt; in 0x600; test 1 << 8; jz again
    printf '\xb2\x04\xb8\x00\x20\xef\xeb\xfe'      # out 0x604, 1 << 13; stay here
  } >"$at/boot"
  truncate -s 2048 "$at/boot"
  in_clients_root genisoimage -quiet -no-emul-boot -boot-load-size 4 -b boot -o "$1" "$at"
}

client() { # command: with nothing of this machine's settings; none starts before all is known that leads it to the host
  local name secret
  secret=$(cat "$work/secret")
  for name in served port password secret; do
    [ -n "${!name}" ] || { echo "no client starts: '$name' is not known"; return 1; }
  done
  in_clients_root env -i HOME="$work" LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    REQUESTS_CA_BUNDLE="$work/ca.pem" PERL_LWP_SSL_CA_FILE="$work/ca.pem" NODE_EXTRA_CA_CERTS="$work/ca.pem" \
    NODE_PATH="$libraries/node_modules" ANSIBLE_COLLECTIONS_PATH=/opt/ansible \
    API_SYSTEM="$work/system.iso" API_TEMPLATE="$work/busybox.tar.zst" \
    API_HOST="10.89.0.$served" API_PORT="$port" API_NODE="node$served" API_GUEST="$watched" \
    API_USER="$robot" API_PASSWORD="$password" API_TOKEN="$robot!ci" API_SECRET="$secret" "$@"
}

user_with_an_API_token_is_made() {
  on "$served" ip link add vmbr0 type bridge
  on "$served" pveum user add "$robot"
  on "$served" pveum passwd "$robot" <<<"$password"
  on "$served" pveum acl modify / --users "$robot" --roles PVEAdmin
  on "$served" pveum user token add "$robot" ci --privsep 0 --output-format json >"$work/token"
  sed 's/.*"value" *: *"\([^"]*\)".*/\1/' "$work/token" >"$work/secret"
  on "$served" cat /etc/pve/pve-root-ca.pem >"$work/ca.pem"
  smallest_system "$work/system.iso"
  on "$served" qm create "$watched" --name watched --memory 64 --scsi0 local:1
}

proxmoxer_leads_a_guest_through_its_life() { client /usr/bin/python3 "$scripts/guest-with-proxmoxer.py"; }

ansible_plays_the_life_of_a_guest() {
  client ansible-playbook -i localhost, -c local "$scripts/guest-with-ansible.yml" "$@"
}
ansible_creates_starts_lists_and_removes_a_guest() { ansible_plays_the_life_of_a_guest --skip-tags thorough; }

host_can_run_containers() {
  "$root/bin/install-packages" containers
  cp "$("$root/bin/container-template" busybox)" "$work/busybox.tar.zst"
  on "$served" bash -s <"$root/dist/src/test/hosts/nested-containers"
  on "$served" ip link set vmbr0 up
}

proxmoxer_manages_a_container() { client /usr/bin/python3 "$scripts/container-with-proxmoxer.py"; }

ansible_manages_a_container() { client ansible-playbook -i localhost, -c local "$scripts/container-with-ansible.yml"; }

jq_reads_what_pvesh_writes() {
  on "$served" pvesh get "/nodes/node$served/status" --output-format json |
    jq '{cpu: .cpu, memory_used: (.memory.used/.memory.total*100|round), uptime: .uptime}' |
    tee /dev/stderr | jq -e '.cpu >= 0 and .memory_used > 0 and .uptime > 0'
}

fence_pve_switches_a_guest() {
  local action
  for action in on status reboot off; do
    client fence_pve --ip="10.89.0.$served" --ipport="$port" --username="$robot" --password="$password" --ssl-insecure \
      --pve-node-auto --plug="$watched" --action="$action"
  done
  says 'status: stopped' "$served" qm status "$watched"
}

proxmox_api_pauses_a_guest_and_opens_its_screen() { client node "$scripts/guest-with-proxmox-api.cjs"; }

iobroker_switches_a_guest_and_reads_its_node() { client node "$scripts/node-with-iobroker.cjs"; }

centreon_watches_node_storage_and_guest() {
  local mode
  for mode in version list-nodes list-vms list-storages discovery \
    "node-usage --node-name=node$served" "storage-usage --storage-name=local" "vm-usage --vm-name=watched"; do
    # shellcheck disable=SC2086
    client perl /usr/lib/nagios/plugins/centreon_plugins.pl --plugin=apps::proxmox::ve::restapi::plugin \
      --hostname="10.89.0.$served" --port="$port" --api-username="${robot%@*}" --realm="${robot#*@}" \
      --api-password="$password" --statefile-dir="$work" --mode=$mode
  done
}

packer_builds_a_template() {
  client env CHECKPOINT_DISABLE=1 SSL_CERT_FILE="$work/ca.pem" packer build -color=false "$scripts/template.pkr.hcl"
  says 'template: 1' "$served" qm config 910
}
