// The only words of a logged message that a report prints. They are the usual words of the messages of Kafka,
// ZooKeeper, the JVM and Linux, and of their paths. A word that is mainly known as a password, such as "admin" or
// "changeit", must not be added. Only harmless_values.cpp includes this file.
#pragma once

#include <string_view>

namespace kraftsim::incident::known_words {

// Each list is in lower case, and has a space on both sides of every word.

/// A long number that follows one of these is a quantity or an identifier.
inline constexpr std::string_view kQuantities =
    " attempts broker bytes controller count delay epoch generation id index leader length limit line max millis ms"
    " node offset offsets partition port position replica seq sequence size time timeout timestamp version watermark"
    " xid zxid ";
/// ZooKeeper logs these in hexadecimal.
inline constexpr std::string_view kHexadecimalIds = " id session sessionid xid zxid ";
/// A number that precedes one of these is a quantity.
inline constexpr std::string_view kUnits =
    " b byte bytes entries gb gib kb kib mb messages mib milliseconds minutes ms ns partitions records s sec seconds ";
/// A password can itself be a known word, so nothing is printed after one of these.
inline constexpr std::string_view kCredentials =
    " bearer credential credentials digest jaas key pass passphrase passwd password pin pwd secret token ";
/// These are usual default passwords, so they are known only within a path or a dotted name.
inline constexpr std::string_view kVendors = " bitnami confluent ";
/// In these phrases of Kafka and the JDK, no credential follows.
inline constexpr std::string_view kPhrases[] = {"password was incorrect", "credentials with SASL mechanism", "apiKey",
                                                "ReplicaKey("};

/// In alphabetical order.
inline constexpr std::string_view kWords =
    " "
    "a abandon able abnormally abort abortable aborted aborting about above absent accept acceptable accepted "
    "accepting acceptor access accessed accessing accidentally according ack acknowledge acknowledged acknowledgement "
    "acks acl acls acquire acquired action activate activation active actual actually add added adding additional "
    "addr address addresses adjusted adversely advertised affect after again ahead alert algorithm alias alive all "
    "allocate allocated allocation allow allowable allowed already also alter altered altering alternative always an "
    "and anonymous another any anymore apache api apis app appear appeared appears append appended appending appends "
    "applicable applied apply applying approve approximately are argument arguments arithmetic array arrive artifact "
    "as ask asked assertion assign assigned assigning assignment assignments assignor associated assuming "
    "asynchronously at attached attempt attempted attempting attempts attribute attributes audit auth authenticate "
    "authenticated authenticating authentication authenticator authorization authorized authorizer auto autopurge "
    "available await awaiting aware away b back backing backoff bad base based batch batches be bean bearer because "
    "become becoming been before begin beginning behind being below between beyond big bin binary bind binding bit "
    "bits blank block blocked blocking blocks body boolean boot bootstrap both bounced bound bounds breach broadcast "
    "broken broker brokers bucket buffer buffers bug build builder building built busy but by byte bytes cache cached "
    "caches call callback called calling came can cancel canceled cancelled cancelling candidate cannot canonical "
    "canonicalize capacity case catching caught cause caused causing certificate certificates certification chain "
    "challenge change changed changelog changes changing channel channels character check checked checking checkpoint "
    "checkpointed checks children cipher circular claim class classic classpath clean cleaned cleaner cleaning "
    "cleanly cleanup clear clearing clearly client clients clock clocks close closed closing cluster cnx cnxn cnxns "
    "code collection collector colon com combination combined comes command commit committed committing common "
    "communication compact compacted compaction compare compatible complete completed completely completes completing "
    "completion component compressed compression compute computed concurrent condition conf config configs "
    "configuration configurations configure configured configuring conflicting connect connected connecting "
    "connection connections connector connects consider considered construct constructor consumer consumers contact "
    "contain contained container containers containing contains context continue continuing control controlled "
    "controller controllers conversion convert coordinator copied copy correct correlation corresponding corrupt "
    "corrupted corruption could couldn count counter crc create created creates creating creation creator credential "
    "credentials critical current currently custom daemon damaged data database datadir date day days db dead "
    "deadline declared decoded decompress default deferred defined delay delayed delegation delete deleted deleting "
    "deletion deletions delivery delta denied deny deprecated describe describing descriptor descriptors "
    "deserialization deserialize deserialized deserializer despite destination details detect detected determine "
    "device diagnosis did didn died diff different digest dir direct directly directories directory dirs disable "
    "disabled disabling discard discarded discarding disconnect disconnected disconnecting disconnection disconnects "
    "disk dispose distinguished dns do does doesn doing don done double down downgrade draining drop dropped dropping "
    "due dumping duplicate during dynamic each earlier earliest effect either elapsed elect elected election element "
    "elements eligible elr else emit empty enable enabled enabling encoded encoder encoding encountered end ended "
    "ending endpoint endpoints ends engine enough enqueue ensemble ensure enter entered entire entity entries entry "
    "envelope environment eof ephemeral epoch epochs equal equals error errors established establishing establishment "
    "etc even event events evict exactly example exceed exceeded exceeding exceeds except exception exceptionally "
    "exceptions excessively exchange execute executing execution executor exhausted exist existent existing exists "
    "exit exited exiting expanding expected expecting experienced expiration expire expired expires expiring expiry "
    "explicit explicitly extended extension extensions factor factory fail failed failing fails failure fall falling "
    "false far fatal fault feature features fence fenced fencing fetch fetched fetcher fetching few fewer field file "
    "filename files filesystem filter final finalized find finds finish finished finishing fips first fixed flag "
    "flags flight flush flushing follow followed follower followers following for forcefully forcibly forcing format "
    "former forwarded forwarding found four frame from fsync full fully further future futures gave gb gc generally "
    "generate generated generating generation generic get gets getting gib give given global going gone got graceful "
    "granted greater group groups gssapi guide gzip had half halt halting handle handled handler handlers handling "
    "handshake handshakes happen has hash hasn have haven having header headers heap hear heard heartbeat help hence "
    "here hexadecimal high higher highest highwatermark hmac home host hosting hostname hosts hours http https hung "
    "hw i id idempotence idempotent identical idle ids idx if ignore ignored ignoring illegal illegally image "
    "immediate immediately implementation impossible in incarnation include included includes including incoming "
    "incompatibilities incompatible incomplete inconsistent incorrect increase increased increasing increment "
    "incremental incremented index indicate indicates ineligible inet inflight info information ing init initial "
    "initialization initialize initialized initializer initializing initiate initiated initiating inner input "
    "insecure insert install instance instantiate instantiated instead insufficient insync int integer intended inter "
    "interact internal internals interrupted interrupting interruption interval intervention into invalid invalidated "
    "invoke invoked io ip ips is isn isolation isr issue issued issuer it iterations iterator its itself jaas jar "
    "java jdbc jks jmx join joined joining joins json jsse just jvm jwt kafka kb kdc keep keeper kept kerberos key "
    "keys keystore keytab kib kill killed kind kip know known kraft lack lag lagging lang large larger largest last "
    "late latency later latest ldap lead leader leaders leadership leading learned learner learners lease least leave "
    "leaving left legacy len length lengths leo less letter level levels lib library libs lifecycle likely limit line "
    "linger linux list listed listen listener listeners listening literal live load loaded loader loading local "
    "locate location lock locked log loggable logged logger login logout logs long longer look looking lookup lookups "
    "loop lose losing lost low lower lso m machine machines main maintained maintaining majority make making "
    "malformed manager mandatory manual manually many map mapped mapping mark marked marker markers marking match "
    "matches matching max maximum may maybe mb mbean means mechanism mechanisms meet member members memory message "
    "messages meta metadata metaspace method methods metric metrics mib might migrated migrating migration migrations "
    "millis milliseconds min minimum minute minutes mirror mismatch mismatched missing mixing mnt mode modern "
    "modified modifying module moment monitor monotonic monotonically more most mount mounted move moved movement "
    "moving ms multi multiple must mutable my myid name named names nanoseconds native need needed needs negative "
    "negotiated neither nested net network never new newer newest newleader newly next nio no node nodes non nonce "
    "none nor normally not note nothing noticed notification notifications now ns null num number numbers oauth "
    "oauthbearer object observer observers observing obtain obtained occur occurred occurring occurs of off offline "
    "offset offsets ok old older on once one ongoing online only op open opened opening opens operation operations "
    "ops opt option optional options or order org original other otherwise our out output outstanding over overflow "
    "overhead overlap overlapping overloaded overridden override overriding overwrite own owned owner owning owns "
    "packet packets parameter parameters parent parse parsing part partial partition partitions pass passed "
    "passphrase passwd password past path paths pattern patterns pause paused payload peer peertype pem pending per "
    "perform performance performing period permanently permission permissions permitted persist persisted pick pin "
    "ping pipe pkix plain plaintext plane plugin plugins pod point pointer points policy poll polling pool port ports "
    "position positive possible potential pre preferred prefix prefixed prematurely prepare preparing prepend present "
    "prevent preview previous previously principal prior private privileged probably probe problem problems proceed "
    "proceeding process processed processing processor produce producer producers production progress propagate "
    "properly properties property proposal proposals proposed props prospective protocol protocols provide provided "
    "provider proxy public publish publishers publishing purge push pwd queue queued quiet quit quitting quorum quota "
    "quotas rack raft ran range rate raw re reach reachable reached reaching read readable reader reading reads ready "
    "reason reasons reassign reassignment reassignments rebalance rebuild rebuilding receive received receives "
    "receiving recent recently reclaim recommended reconciling reconfig reconfiguration reconfiguring reconnect "
    "reconnecting reconnection record recorded records recover recoverable recovered recovering recovery recreating "
    "recv references referred refresh refreshing refused refusing regex register registered registering registration "
    "regular reject rejected rejecting rejoin rejoined rejoining rejoins related relative release releasing reload "
    "reloading remain remaining remote removal remove removed removing rename renaming renegotiation renew renewal "
    "renewed renewing renouncing repair repeated repeatedly replace replaced replacing replay replayed replaying "
    "replica replicas replicate replicated replication reply report reported reporter repository request requested "
    "requesting requestor requests require required requirement requires rescheduling reserved reset resetting resign "
    "resigned resigning resizing resolution resolvable resolve resolved resolver resolves resolving resource "
    "resources respectively respond responded responding response responses restart restarting restore restoring "
    "result results resume resumed resuming retain retention retried retries retrieve retrieved retrieving retry "
    "retrying return returned returning reverting revoked rewriting right rlmm role roles roll rolled rolling round "
    "route rpc rule run running runtime s safe said same sasl satisfied satisfy saw scheduled scheduler scheduling "
    "schema scheme scope scram search sec second seconds secret section secure security see seen segment segments "
    "select selector self send sender sending sends sensor sent separate separating seq sequence serde serialization "
    "serialize serializer serve server servers service serving servlet session sessionid sessions set sets setting "
    "settings setup severe sha shard share short should shouldn shrink shrinking shut shutdown shutting sid signal "
    "signals signature signed since single size sizes skew skip skipped skipping sleep sleeping slots slow slowly "
    "smaller snap snapshot snapshots so sock socket sockets software some somehow something soon sooner source space "
    "specific specified specify spent split splitting srv ssl stabilized stable stack stage stale stall stalled "
    "standalone standard start started starting starts startup starved stat state states static stats status sticky "
    "still stop stopped stopping stops storage store stored strategy stray stream streams string stuck subject "
    "submitting subnet subscribed subscription subset substring subtype succeed succeeded success successful "
    "successfully such sufficient suffix suggested suggests suitable summary sun supplied supplier supply support "
    "supported supporters supports supposed sure suspect suspended svc swap switch sync synchronously syncing system "
    "t table tag tail take taken takes taking tampered target task tasks tcp telemetry temporarily temporary terminal "
    "terminate terminated terminating tgt than that the their then there these they things this though thread "
    "threading threads three threshold threw throttle throttled throttling through throughput throw throwable thrown "
    "thus tick ticket tier tiered till time timed timeout timer times timestamp timing tls tmp to together token "
    "tokens tombstone tombstones too took tool top topic topics total trace track tracked transaction transactional "
    "transactions transfer transient transiently transition transitioned transitioning treat tree tried tries trigger "
    "triggered triggering troubleshooting true truncate truncating truncation trust trusted truststore try trying ttl "
    "turn twice txn txnlog txns type types unable unacceptable unassigned unattached unauthenticated unauthorized "
    "unavailable unblock uncaught unclean uncommitted uncompressed undeclared undefined under underflow underlying "
    "unexpected unexpectedly unfence unfenced unhandled unification unified uninitialized unique unix unknown unless "
    "unlikely unloaded unloading unlock unmapping unmatched unreachable unrecognised unrecognized unrecoverable "
    "unregister unregistered unregistering unreleased unresolved unsigned unstable unsuccessful unsupported until "
    "untrusted unused unwrap up update updated updating upgrade upgrading uptodate uri url urls us usage use used "
    "user username users uses using usr util utils uuid valid validate validated validating validation value values "
    "var vector verification verified verifier verify version versions via violation volume vote voted voter voters "
    "votes voting vs wait waited waiting waits warn warning warnings was watch watcher watches watermark way we well "
    "went were what when where whether which while whitespace who whose why wide wildcard will with within without "
    "won word work worker working would wrap wrapper write writer writes writing written wrong wrote xid yes yet you "
    "your zero zeros zk znode zoo zookeeper zstd zxid ";

}  // namespace kraftsim::incident::known_words
