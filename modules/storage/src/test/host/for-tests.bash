# shellcheck shell=bash
# Sets "classpath" for the tests in "$@". Those of the module dist have their own, and run containers.
# shellcheck disable=SC2034
if [[ $1 != org.quorate.dist.* ]]; then
  classpath=$(<target/storages.classpath)
else
  classpath=$(<target/dist.classpath)
  mkdir -p /dev/{pts,shm} /run/lock
  ln -sfn /proc/self/fd /dev/fd
  mount -t devpts -o gid=5,mode=620,ptmxmode=666 devpts /dev/pts
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  apparmor=/sys/module/apparmor/parameters/enabled # whose parser only bin/test-container-kernel has
  [ ! -e $apparmor ] || { echo N >/run/apparmor && mount --bind /run/apparmor $apparmor; }
  # A user namespace can mount these only if the host has one in which no file is covered.
  for type in proc sysfs; do mount -m -t $type $type /run/whole/$type; done
  printf 'root:%s\n' 100000:65536 1000:1 | tee /etc/subuid >/etc/subgid # the IDs that LXC may map, with the package uidmap
fi
