# The lab's heartbeat guest as VM 100 on the servers of servers.bash, and what can be seen of it from outside them: its
# datagrams in the switch and its disk on the NFS server. Both formats are described in the lab's heartbeat.c.
# shellcheck shell=bash disable=SC2317,SC2154
readonly guest_mac=02:00:00:00:50:64
readonly heartbeats=$work/heartbeats.log
readonly guest_disk=$work/nfs/images/100/vm-100-disk-0.raw

create_guest() { # node
  local files=/mnt/pve/filer
  local options='mitigations=off nokaslr no_timer_check tsc=reliable lpj=5000000 cryptomgr.notests console=ttyS0 quiet'
  cp "${QUORATE_LAB_STATE:-$root/.lab}"/shared/heartbeat/{vmlinuz,initrd.gz} "$work/nfs/"
  # At its usual rate the guest would use up its host's emulated processor.
  options+=' hb.pause=250 hb.name=guest hb.ip=10.89.50.100/24 hb.udp=10.89.50.254:9999'
  on "$1" qm create 100 --name guest --memory 96 --cpu qemu64 --vga none --tablet 0 --serial0 socket \
    --net0 "virtio=$guest_mac,bridge=vmbr0,tag=50" --virtio0 filer:1,format=raw \
    --args "-kernel $files/vmlinuz -initrd $files/initrd.gz -append '$options'"
}

# The node behind the switch port from which the guest's frames come.
guest_host() { bridge -n "$switch" fdb show br lan | sed -n "s/^$guest_mac dev node\([123]\)-.*/\1/p" | grep -m 1 .; }
guest_process() { on "$1" cat /run/qemu-server/100.pid; } # node

guest_is_started_on() { # node: as HA, the switch and the node's kernel see it
  within "$patience" says "vm:100 (node$1, started)" "$1" ha-manager status
  within "$patience" guest_sends_from "$1"
  says kvm-vcpu "$1" ls -l "/proc/$(guest_process "$1")/fd" 2>/dev/null
}
guest_sends_from() { [ "$(guest_host)" = "$1" ]; }

disk_number() { od -An -tu8 -j "$1" -N 8 "$guest_disk" | tr -d ' '; } # offset
records_written() { disk_number 24; }
boots_heard() { awk '!seen[$3]++ { boots++ } END { print boots + 0 }' "$heartbeats"; }
heartbeats_of_boot() { awk -v wanted="$1" '!($3 in boot) { boot[$3] = ++boots } boot[$3] == wanted { print int($1) }' "$heartbeats"; }
first_heartbeat_of_boot() { heartbeats_of_boot "$1" | sed -n 1p; }
last_heartbeat_of_boot() { heartbeats_of_boot "$1" | tail -n 1; }

guest_has_progressed() { # boots, heartbeats and records from before
  [ "$(boots_heard)" -ge "$1" ] && [ "$(wc -l <"$heartbeats")" -gt $(($2 + 2)) ] && [ "$(records_written)" -gt $(($3 + 2)) ]
}

# The guest sends and writes now, has booted this often, and never ran twice.
guest_is_alive() { # boots
  within "$patience" guest_has_progressed "$1" "$(wc -l <"$heartbeats")" "$(records_written)"
  [ "$(boots_heard)" = "$1" ] || { echo "the guest has booted $(boots_heard) times instead of $1"; return 1; }
  [ "$(disk_number 96)" = "$1" ] || { echo "the disk has seen $(disk_number 96) boots instead of $1"; return 1; }
  [ "$(disk_number 512)" = 0 ] || { echo "the guest found another copy's write on its disk"; return 1; }
  [ "$(disk_number 56)" = 0 ] || { echo "the guest had $(disk_number 56) I/O errors"; return 1; }
  # A datagram names the record that is being written, so the one before it is on the disk.
  awk '
    function fail(what) { print what ": " $0; failed = 1 }
    $3 != boot && $3 in sequence { fail("an earlier boot sends again") }
    $3 == boot && $4 <= sequence[boot] { fail("two copies of one boot send") }
    $3 == boot { lost += $4 - sequence[boot] - 1 }
    $5 > 0 && $5 < record - 1 { fail("written records are lost") }
    { boot = $3; sequence[boot] = $4; if ($5 > 0) record = $5 }
    END { print NR " heartbeats, " lost + 0 " lost"; exit failed }' "$heartbeats"
}
