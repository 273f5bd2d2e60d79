#!/usr/bin/perl
# records.pl ADDRESS PORT: writes numbered records to two volumes of a container, whose template has no Python.
# The class Acknowledgements describes the datagrams. Without arguments, it prints the last record.
use strict;
use Fcntl;
use IO::Select;
use IO::Socket::INET;
use List::Util 'min';

my @paths = ('/root/records', '/srv/records/records');
my @files = map { sysopen(my $file, $_, O_WRONLY | O_CREAT | O_SYNC) or die "$_: $!"; $file } @paths;

sub record { sprintf "%015d\n", shift }

# The number of records that both volumes have without a gap.
sub intact {
    return min map {
        open(my $file, '<', $_) or die "$_: $!";
        my $n = 0;
        $n++ while <$file> eq record($n + 1);
        $n;
    } @paths;
}

my $first = intact();
if (!@ARGV) {
    print "$first\n";
    exit;
}
my $udp = IO::Socket::INET->new(Proto => 'udp', PeerAddr => $ARGV[0], PeerPort => $ARGV[1]) or die $@;
my $run = int rand 1e9;
sysseek($_, 16 * $first, 0) for @files;
for (my $n = $first + 1; ; $n++) {
    my $answer = '';
    if (IO::Select->new($udp)->can_read(0.1) && $udp->recv($answer, 100)) {
        $answer .= intact() >= $n - 1 ? ' ok' : ' damaged after record ' . intact();
    }
    syswrite($_, record($n)) == 16 or die $! for @files;
    $udp->send("$run $first $n $answer");
}
