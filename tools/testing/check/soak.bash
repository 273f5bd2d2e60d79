# ./check --soak: rounds of the suites that have repetitions or random input, each round with a fresh seed.
# shellcheck shell=bash disable=SC2154 # the files of this directory share their variables

soak_round() { # suite, seed, seconds
  local replay="./check --soak 0 --suite $1 --seed $2" directory=target/check/soak/$2
  echo "$1 with seed $2; to replay: $replay"
  CHECK_SOAK=yes CHECK_SEED=$2 run_units "$directory" "$3" "$1" no "$1"
  has_reports "$directory/$1" || return 1
  bin/count-tests "$directory/$1" >/dev/null || replays+=("$replay")
}

# Takes the suites in turn, until none of them gets a result in the time that is left. With no minutes, one round of each.
run_soak() { # minutes, suites
  local end=$((SECONDS + $1 * 60)) once=$(($1 == 0)) suites=("${@:2}") first=${seed:-$((SRANDOM * 1000))}
  local turn rounds=0 left_out=0 replays=()
  rm -rf target/check/soak
  # The seed chooses the first suite, so that short soaks do not always run the same ones.
  for ((turn = first / 1000; once ? rounds + left_out < ${#suites[@]} : left_out < ${#suites[@]} && SECONDS < end; turn++)); do
    # A round uses fewer than 100,000 consecutive seeds.
    if soak_round "${suites[turn % ${#suites[@]}]}" $((once ? first : first + rounds * 100000)) $((once ? 0 : end - SECONDS)); then
      rounds=$((rounds + 1)) left_out=$((once ? left_out : 0))
      [ ${#replays[@]} -lt 10 ] || break # something is broken that fails at once
    else
      left_out=$((left_out + 1))
    fi
  done
  [ $rounds != 0 ] || refuse "--soak: no round fits into $1 minutes"
  [ ${#replays[@]} = 0 ] || printf 'To replay a failed round: %s\n' "${replays[@]}"
}
