#!/usr/bin/perl
# The guard runs on each Proxmox VE host, and filters the frames of Quorate's machines. See docs/how-to/proxmox.md.
#
# Proxmox's firewall does not see frames with a VLAN tag, and checks no address on an established flow. The guard lets
# only untagged IPv4 and ARP pass a machine's tap device. A machine can send only from its own addresses, and receives only
# the IPv4 packets for them. A worker's addresses include its cluster's service addresses. A machine receives no ICMP
# errors from the machines of other clusters, which could lower its path MTU or redirect it. Those of routers pass. The
# guard changes nothing for other guests.
#
# Proxmox's firewall has no rules for a machine until some seconds after it has migrated to this host. Until then, the
# guard lets it exchange only KubeSpan and packets with its own cluster.
#
# The agent has only the API, which lists no nftables rules but does list tap devices. So while its rules are loaded, the
# guard holds marker devices open: two for itself, one for each machine on this host, and one for each worker's service
# addresses. They carry no traffic, and the kernel removes them when the guard ends. The rules stay. The agent reads the
# markers in its isolation/guard.ts.
use strict;
use warnings;

use Digest::SHA qw(sha256);
use JSON::PP ();
use MIME::Base64 qw(decode_base64);
use Time::HiRes qw(sleep);

my $PROGRAM = '/usr/local/sbin/quorate-guard';
my $UNIT = '/etc/systemd/system/quorate-guard.service';
my $CLUSTER_FILES = '/etc/pve';
my $TABLE = 'bridge quorate';
my $DEVICE_TABLE = 'netdev quorate';
my $REMOVE_TABLES = join '', map { "add table $_\ndelete table $_\n" } $TABLE, $DEVICE_TABLE;
# No guest can have an ID below 100. The last number is a version of the rules, and an older agent knows only the first.
my @HOST_MARKERS = ('tap1i1', 'tap1i2');
my $MACHINE_MARKER = 'tap2i';
my $SERVICE_SET = 'quorate-services';
my $OCTET = qr/25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d/;
my $KUBESPAN_PORT = 51820;
my $PAUSE_SECONDS = 2;
my $MIGRATION_PAUSE_SECONDS = 0.5;
# A firewall that has not written a machine's rules by then does not run, which the agent reports.
my $ARRIVAL_LIMIT_SECONDS = 30;
# A guard that hangs must not keep its markers.
my $PASS_LIMIT_SECONDS = 60;

sub read_file {
    my ($path) = @_;
    open(my $file, '<', $path) or die "cannot read $path: $!\n";
    local $/;
    return scalar(<$file>) // '';
}

# Proxmox has the first, which is much faster on a long list of guests. The second comes with Perl.
my $JSON = eval { require JSON::XS; JSON::XS->new } // JSON::PP->new;

sub read_cluster_file {
    my ($name) = @_;
    return $JSON->decode(read_file("$CLUSTER_FILES/$name"));
}

sub run {
    system(@_) == 0 or die "'@_' failed\n";
}

# Returns the MAC and IP address in the config of a VM that Quorate created, or nothing for any other VM.
sub addresses_in {
    my ($text) = @_;
    # Snapshots and pending changes follow in sections of their own.
    my %config = $text =~ s/^\[.*//msr =~ /^(\w+):\s*(.*)$/mg;
    my %smbios = ($config{smbios1} // '') =~ /(\w+)=([^,]*)/g;
    return if decode_base64($smbios{family} // '') !~ /^quorate:/;
    # A clone has a new UUID, but the old serial.
    return if decode_base64($smbios{serial} // '') ne lc($smbios{uuid} // '');
    my ($mac) = ($config{net0} // '') =~ /=((?:[0-9a-f]{2}:){5}[0-9a-f]{2})(?:,|$)/i;
    my ($ip) = ($config{ipconfig0} // '') =~ m{(?:^|,)ip=(\d+(?:\.\d+){3})/};
    my $is_worker = decode_base64($smbios{version} // '') eq 'worker';
    return if !defined($mac) || !defined($ip);
    my %owner = (site => $smbios{family}, cluster => $smbios{sku} // '');
    return (mac => lc($mac), ip => $ip, is_worker => $is_worker, %owner);
}

# Returns the addresses in the set that the agent keeps in a worker's firewall, or nothing if it has no such set. Proxmox
# counts no versions of these files, so they are read each time.
sub services_of {
    my ($id) = @_;
    my $path = "$CLUSTER_FILES/firewall/$id.fw";
    return if !-e $path;
    my ($entries) = read_file($path) =~ /^\[IPSET \Q$SERVICE_SET\E\][^\n]*(.*?)(?=^\[|\z)/msi or return;
    my @addresses = $entries =~ /^((?:$OCTET)(?:\.(?:$OCTET)){3})[ \t]*(?:#.*)?$/mg;
    return (services => [sort @addresses]);
}

my %configs;

# The machines of all hosts, so that a migrating machine finds its rules in place. Dies unless it has read them all.
sub read_machines {
    my $own_host = read_cluster_file('.members')->{nodename};
    # The versions of configs are counted from the start of the cluster's file system.
    my $started = read_cluster_file('.version')->{starttime};
    my $guests = read_cluster_file('.vmlist')->{ids} // {};
    delete @configs{ grep { !$guests->{$_} } keys %configs };
    my @machines;
    for my $id (sort grep { $guests->{$_}{type} eq 'qemu' } keys %$guests) {
        my ($host, $version) = ($guests->{$id}{node}, "$started $guests->{$id}{version}");
        if (!$configs{$id} || $configs{$id}{version} ne $version) {
            my $text = read_file("$CLUSTER_FILES/nodes/$host/qemu-server/$id.conf");
            $configs{$id} = { version => $version, addresses_in($text) };
        }
        next if !$configs{$id}{mac};
        my %services = $configs{$id}{is_worker} ? services_of($id) : ();
        push @machines, { $configs{$id}->%*, %services, id => $id, is_local => $host eq $own_host };
    }
    return \@machines;
}

sub is_firewall_on {
    my $path = "$CLUSTER_FILES/firewall/cluster.fw";
    return -e $path && read_file($path) =~ /^enable:\s*[1-9]/mi;
}

# Asks the iptables firewall and the nftables firewall. Unlike iptables, iptables-save takes no lock.
sub has_firewall {
    my ($id) = @_;
    return (qx(iptables-save -t filter 2>/dev/null) // '') =~ /^:tap${id}i0-IN /m
        || qx(nft list chain bridge proxmox-firewall-guests guest-$id-in 2>/dev/null);
}

# Does now what the iptables firewall would do within ten seconds. A second reload in a row would kill its daemon.
sub update_firewall {
    # An operator who stops the firewall removes the host's rules too, perhaps to end a lockout. The agent reports the stop.
    if (system('systemctl', 'is-active', '--quiet', 'pve-firewall') != 0) {
        warn "A machine has arrived while the service pve-firewall is not running, so the guard does not update its rules.\n";
        return;
    }
    system('perl', '-MPVE::Cluster', '-MPVE::Firewall', '-e', 'PVE::Cluster::cfs_update(); PVE::Firewall::update()');
}

# For each machine that may run here without Proxmox's rules, the time when its config arrived, or 0 until then.
my %arrivals;

sub update_arrivals {
    my ($machines) = @_;
    my %before = %arrivals;
    %arrivals = ();
    return if !is_firewall_on();
    %arrivals = map { $_->{id} => 0 } grep { !$_->{is_local} } @$machines;
    my @arrived = grep { exists $before{$_} } map { $_->{id} } grep { $_->{is_local} } @$machines;
    update_firewall() if grep { !$before{$_} } @arrived;
    for my $id (@arrived) {
        my $since = $before{$id} || time;
        $arrivals{$id} = $since if time - $since < $ARRIVAL_LIMIT_SECONDS && !has_firewall($id);
    }
}

# The machines of one cluster and site trust each other, as in their firewalls.
sub arrival_rules_for {
    my ($machines) = @_;
    my %members;
    push @{ $members{"$_->{site} $_->{cluster}"} }, $_ for @$machines;
    my $rules = '';
    for my $members (map { $members{$_} } sort keys %members) {
        my @arriving = grep { exists $arrivals{ $_->{id} } } @$members or next;
        my $name = "arrival_$members->[0]{id}";
        my $addresses = join ', ', map { $_->{ip} } @$members;
        $rules .= <<"END";
table $TABLE {
    set $name { type ipv4_addr; elements = { $addresses }; }
    chain $name {
        ip saddr \@$name ip daddr \@$name return
        ip saddr \@$name udp dport $KUBESPAN_PORT return
        ip daddr \@$name udp dport $KUBESPAN_PORT return
        drop
    }
}
END
        $rules .= "add element $TABLE arrivals { \"tap$_->{id}i0\" : jump $name }\n" for @arriving;
    }
    return $rules;
}

sub read_devices {
    return map { $_ => 1 } read_file('/proc/net/dev') =~ /^\s*(\S+):/mg;
}

# A bridge learns the source of an LLDP frame without calling any of its hooks. So link-local frames are dropped at the
# device, which must exist for that.
sub device_chain_for {
    my ($device) = @_;
    return <<"END";
    chain $device {
        type filter hook ingress device "$device" priority -400;
        ether daddr & ff:ff:ff:ff:ff:f0 == 01:80:c2:00:00:00 drop
    }
END
}

sub addresses_of {
    my ($machine) = @_;
    return ($machine->{ip}, @{ $machine->{services} // [] });
}

# Returns each cluster's chain, which passes only packets from its own addresses, and the elements that lead there.
sub cluster_rules_for {
    my ($machines) = @_;
    my %members;
    push @{ $members{ $_->{cluster} } }, $_ for @$machines;
    my $rules = '';
    for my $members (map { $members{$_} } sort keys %members) {
        my $chain = "to_cluster_$members->[0]{id}";
        my %addresses = map { $_ => 1 } map { addresses_of($_) } @$members;
        $rules .= "add chain $TABLE $chain\n";
        $rules .= "add rule $TABLE $chain ip saddr $_ return\n" for sort keys %addresses;
        $rules .= "add rule $TABLE $chain drop\n";
        $rules .= "add element $TABLE clusters { \"tap$_->{id}i0\" : jump $chain }\n" for @$members;
    }
    return $rules;
}

sub elements_for {
    my ($machine) = @_;
    my ($port, $mac) = ("\"tap$machine->{id}i0\"", $machine->{mac});
    return "add element $TABLE ports { $port }\n", "add element $TABLE macs { $port . $mac }\n", map {
        (
            "add element $TABLE senders { $port . $mac . $_ }\n",
            "add element $TABLE receivers { $port . $_ }\n",
            "add element $TABLE addresses { $_ }\n",
        )
    } addresses_of($machine);
}

sub rules_for {
    my ($machines) = @_;
    my $elements = join '', map { elements_for($_) } @$machines;
    my %devices = read_devices();
    my $device_chains = join '', map { device_chain_for($_) } grep { $devices{$_} } map { "tap$_->{id}i0" } @$machines;
    # nft applies all of this in one transaction.
    return $REMOVE_TABLES . <<"END" . $elements . cluster_rules_for($machines) . arrival_rules_for($machines);
table $DEVICE_TABLE {
$device_chains}
table $TABLE {
    set ports { type ifname; }
    set macs { type ifname . ether_addr; }
    set senders { type ifname . ether_addr . ipv4_addr; }
    set receivers { type ifname . ipv4_addr; }
    set addresses { type ipv4_addr; }
    map clusters { type ifname : verdict; }
    map arrivals { type ifname : verdict; }
    chain from_machine {
        ether type ip iifname vmap \@arrivals
        ether type ip iifname . ether saddr . ip saddr \@senders return
        ether type arp iifname . ether saddr . arp saddr ip \@senders iifname . arp saddr ether . arp saddr ip \@senders return
        # After a live migration, QEMU sends RARP to tell the switches where the machine is.
        ether type 0x8035 iifname . ether saddr \@macs return
        drop
    }
    chain to_machine {
        ether type ip oifname vmap \@arrivals
        # The sender's host has checked the source address.
        ether type ip ip saddr \@addresses icmp type != { echo-request, echo-reply } oifname vmap \@clusters
        ether type ip oifname . ip daddr \@receivers return
        ether type arp return
        drop
    }
    chain prerouting {
        type filter hook prerouting priority -400;
        iifname \@ports jump from_machine
    }
    chain postrouting {
        type filter hook postrouting priority -400;
        oifname \@ports jump to_machine
    }
}
END
}

sub list_rules {
    return join '', map { qx(nft list table $_ 2>/dev/null) } $TABLE, $DEVICE_TABLE;
}

sub load_rules {
    my ($rules) = @_;
    open(my $nft, '|-', 'nft', '-f', '-') or die "cannot run nft: $!\n";
    print {$nft} $rules;
    close($nft) or die "nft refused the rules\n";
}

sub markers_of {
    my ($machine) = @_;
    my @rules = ("$machine->{id} $machine->{mac} $machine->{ip}");
    push @rules, "$machine->{id} services @{ $machine->{services} }" if $machine->{services};
    return map { $MACHINE_MARKER . unpack('N', sha256($_)) } @rules;
}

my %markers;

sub hold_markers {
    my %wanted = map { $_ => 1 } @_;
    delete @markers{ grep { !$wanted{$_} } keys %markers };
    my ($TUNSETIFF, $IFF_TUN) = (0x400454ca, 1);
    for my $name (grep { !$markers{$_} } keys %wanted) {
        open(my $device, '+<', '/dev/net/tun') or die "cannot open /dev/net/tun: $!\n";
        my $request = pack('Z16 s x22', $name, $IFF_TUN);
        ioctl($device, $TUNSETIFF, $request) or die "cannot create the device $name: $!\n";
        $markers{$name} = $device;
    }
}

my ($loaded, $listing) = ('', '');

# Also restores rules that something else has changed or removed. Returns the machines.
sub update_rules {
    my $machines = read_machines();
    update_arrivals($machines);
    my $rules = rules_for($machines);
    if ($rules ne $loaded || list_rules() ne $listing) {
        load_rules($rules);
        ($loaded, $listing) = ($rules, list_rules());
    }
    return $machines;
}

# A second error in a row ends the guard, which systemd then starts again. Its rules stay in force meanwhile.
sub watch {
    # A guard that was stopped could not end the restriction of a machine that arrives later.
    local $SIG{TERM} = sub { system('nft', "flush map $TABLE arrivals"); exit };
    while (1) {
        alarm $PASS_LIMIT_SECONDS;
        # A config can move to another host, and a device can disappear, just after it was listed.
        my $machines = eval { update_rules() } // do { sleep 1; update_rules() };
        hold_markers(@HOST_MARKERS, map { markers_of($_) } grep { $_->{is_local} } @$machines);
        my %devices = read_devices();
        my $is_migrating = grep { $devices{"tap${_}i0"} } keys %arrivals;
        sleep($is_migrating ? $MIGRATION_PAUSE_SECONDS : $PAUSE_SECONDS);
    }
}

sub install {
    die "Save this file as $PROGRAM first.\n" if $0 ne $PROGRAM;
    qx(nft --version 2>/dev/null) or die "The guard needs nft. Run: apt install nftables\n";
    update_rules();
    chmod(0755, $PROGRAM) or die "cannot make $PROGRAM executable: $!\n";
    open(my $unit, '>', $UNIT) or die "cannot write $UNIT: $!\n";
    print {$unit} <<"END";
[Unit]
Description=Frame filter for Quorate's machines
After=pve-cluster.service nftables.service
Before=pve-guests.service pve-ha-lrm.service
StartLimitIntervalSec=0

[Service]
ExecStartPre=-$PROGRAM load
ExecStart=$PROGRAM watch
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
END
    close($unit) or die "cannot write $UNIT: $!\n";
    run('systemctl', 'daemon-reload');
    run('systemctl', 'enable', 'quorate-guard');
    run('systemctl', 'restart', 'quorate-guard');
    print "The guard is installed, and starts with this host.\n";
}

sub uninstall {
    run('systemctl', 'disable', 'quorate-guard');
    run('systemctl', 'stop', 'quorate-guard');
    load_rules($REMOVE_TABLES);
    unlink($UNIT, $PROGRAM);
    run('systemctl', 'daemon-reload');
    print "The guard is removed.\n";
}

my %commands = (
    install => \&install,
    uninstall => \&uninstall,
    load => \&update_rules,
    watch => \&watch,
);
($commands{ $ARGV[0] // '' } // die "Usage: $PROGRAM install|uninstall\n")->();
