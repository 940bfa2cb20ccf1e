// The only words of a logged message that a report prints. Most occur in the messages of at least two source files of
// Apache Kafka 3.9 and ZooKeeper; the others in those of the JVM and of Linux, or in usual paths. A word that is mainly
// known as a password, such as "admin" or "changeit", must not be added. Only harmless_values.cpp includes this file.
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
inline constexpr std::string_view kPhrases[] = {"password was incorrect", "credentials with SASL mechanism", "apiKey"};

inline constexpr std::string_view kWords =
    " "
    "a abandon able abnormally abort abortable aborted aborting about above absent accept acceptable accepted "
    "accepting acceptor access accessed accessing accidentally according ack acknowledge acknowledged acknowledgement "
    "acks acl acls acquire acquired action activate active actual actually add added adding additional addr address "
    "addresses adjusted adversely advertised affect after again ahead alert algorithm alias alive all allocate "
    "allocation allow allowable allowed already also alter altered altering alternative always an and anonymous "
    "another any anymore apache api apis app appear append appended appending appends applicable applied apply "
    "approve are argument arguments arithmetic array arrive artifact as ask asked assertion assign assigned assigning "
    "assignment assignments assignor associated assuming asynchronously at attempt attempted attempting attempts "
    "attribute attributes audit auth authenticate authenticated authenticating authentication authorization "
    "authorized authorizer auto autopurge available await awaiting aware away b back backing backoff bad base based "
    "batch batches be bean bearer because become becoming been before begin beginning behind being below between "
    "beyond big bin bind binding bit bits blank block blocked blocking body boolean boot bootstrap both bound "
    "bounds breach broken broker brokers bucket buffer buffers bug build builder building built busy but by byte "
    "bytes cache cached call callback called can cancel canceled cancelled cancelling candidate cannot canonical "
    "canonicalize capacity case catching caught cause caused causing certificate certificates certification chain "
    "challenge change changed changes changing channel character check checking checkpoint checkpointed checks "
    "children cipher circular claim class classic classpath clean cleaned cleaner cleaning cleanly cleanup clear "
    "clearing clearly client clients clock clocks close closed closing cluster cnx cnxn code collection collector "
    "colon com combination combined command commit committed committing common communication compact compacted "
    "compaction complete completed completely completing completion component compressed compression compute computed "
    "concurrent condition conf config configs configuration configurations configure configured configuring "
    "conflicting connect connected connecting connection connections connector consider considered "
    "construct constructor consumer consumers contain contained container containers containing contains context "
    "continue continuing control controlled controller controllers conversion convert coordinator copied copy correct "
    "correlation corresponding corrupt corrupted corruption could couldn count crc create created creating creation "
    "creator credential credentials current currently custom daemon data database datadir date day days db dead "
    "deadline decoded decompress default deferred defined delay delayed delegation delete deleted deleting deletion "
    "deletions delivery delta denied deny deprecated describe descriptor descriptors deserialization deserialize "
    "deserialized deserializer despite destination details detected determine device diagnosis did didn died diff "
    "different digest dir direct directly directories directory dirs disable disabled disabling discard discarded "
    "discarding disconnect disconnected disconnecting disconnection disk dispose distinguished dns do does doesn "
    "doing don done double down downgrade draining drop dropped dropping due dumping duplicate during dynamic each "
    "earlier effect either elapsed elect elected election element elements eligible elr else empty enable enabled "
    "enabling encoded encoder encoding encountered end ending endpoint endpoints engine enough enqueue enter entered "
    "entire entity entries entry envelope environment eof ephemeral epoch epochs equal equals error errors "
    "established establishing etc even event events exactly example exceed exceeded exceeding exceeds exception "
    "exceptionally exceptions excessively exchange execute executing execution executor exhausted exist existent "
    "existing exists exit exited exiting expanding expected expecting experienced expiration expire expired expires "
    "expiring expiry explicit explicitly extended extension extensions factor factory fail failed failing fails "
    "failure false fatal fault feature features fence fenced fencing fetch fetched fetcher fetching few fewer field "
    "file filename files filter final finalized find finish finished fips first fixed flag flags flight flush "
    "flushing follow followed follower followers following for forcefully forcibly forcing format former forwarded "
    "forwarding found four frame from fsync full fully further future futures gb gc generally generate generated "
    "generating generation get getting gib given global going got graceful granted greater group groups gssapi guide "
    "gzip had half halt halting handle handled handler handlers handling handshake handshakes happen has hash hasn "
    "have haven having header headers heap hear heard heartbeat help hence here hexadecimal high higher highest "
    "highwatermark hmac home host hosting hostname hosts hours http https hw i id idempotence idempotent identical "
    "idle ids if ignore ignored ignoring illegal illegally image immediately implementation impossible in incarnation "
    "include included includes including incoming incompatibilities incompatible incomplete inconsistent incorrect "
    "increase increased increasing increment incremental incremented index indicate indicates ineligible inet "
    "inflight info information ing init initial initialization initialize initialized initializing initiate initiated "
    "initiating inner input insecure insert install instance instantiate instantiated instead insufficient insync int "
    "integer intended inter interact internal internals interrupted interruption interval intervention into invalid "
    "invalidated invoke invoked io ip ips is isn isolation isr issuer it iterations iterator its itself jaas jar java "
    "jdbc jks jmx join joined joining joins json jsse just jvm jwt kafka kb kdc keep keeper kerberos key keys "
    "keystore keytab kib kill killed kind kip know known kraft lag lagging lang large larger largest last late "
    "latency later latest ldap lead leader leaders leadership leading learned learner learners least leave leaving "
    "left legacy len length lengths leo less letter level levels lib library libs lifecycle likely limit line linger "
    "list listen listener listeners literal load loaded loader loading local location lock locked log loggable logged "
    "logger login logout logs long longer look lookup loop lose losing lost low lower lso m machine machines main "
    "maintained maintaining majority make making malformed manager manual manually many map mapped mapping mark "
    "marked marker markers marking match matches matching max maximum may maybe mb mbean means mechanism mechanisms "
    "member members memory message messages meta metadata metaspace method methods metric metrics mib might migrated "
    "migrating migration migrations millis milliseconds min minimum minute minutes mirror mismatch mismatched missing "
    "mixing mnt mode modern modified modifying module monitor monotonic monotonically more most mount mounted move "
    "moved movement moving ms multi multiple must my myid name named names nanoseconds native need needed needs "
    "negative neither net network never new newer newest newleader newly next nio no node nodes non nonce none nor "
    "normally not note noticed notification notifications now ns null num number oauth oauthbearer object observer "
    "observers observing obtain obtained occur occurred occurs of off offline offset offsets ok old older on once one "
    "ongoing online only op open opened opening operation operations ops opt option options or order org original "
    "other otherwise our out output outstanding over overflow overhead overlapping overloaded overridden override "
    "overriding overwrite own owned owner owns packet packets parameter parameters parent parse parsing part partial "
    "partition partitions pass passed passphrase passwd password past path paths pattern patterns pause paused "
    "payload peer peertype pem pending per perform period permission permitted persist persisted pin pipe pkix plain "
    "plaintext plane pod point points policy polling pool port position positive possible potential pre preferred "
    "prefix prefixed prematurely prepare preparing prepend present preview previous previously principal prior "
    "private privileged probably probe problem problems proceed proceeding process processed processing processor "
    "produce producer production progress propagate properly properties property proposal proposed props prospective "
    "protocol protocols provide provided provider public publish publishers publishing push pwd queue queued quit "
    "quitting quorum quota quotas rack raft range rate raw re reach reachable reached read readable reader reading "
    "ready reason reasons reassignment rebalance rebuilding receive received receiving recent recently recommended "
    "reconciling reconfig reconfiguration reconfiguring reconnect reconnecting reconnection record recorded records "
    "recover recoverable recovered recovering recovery recreating references referred refresh refreshing refused "
    "refusing regex register registered registering registration regular reject rejected rejecting rejoin rejoined "
    "rejoining rejoins related release reloading remaining remote remove removed removing rename renaming "
    "renegotiation renew renewal renewed renewing repeated replace replaced replacing replay replayed replaying "
    "replica replicas replicate replicated replication report reported reporter repository request requested "
    "requesting requests require required requirement requires rescheduling reserved reset resetting resign resigned "
    "resigning resizing resolution resolvable resolve resolved resolver resolving resource resources respectively "
    "respond responded responding response responses restart restarting restore restoring result results resumed "
    "resuming retain retention retried retries retrieve retrieved retrieving retry retrying return returned returning "
    "reverting rewriting right rlmm role roles rolled rolling round route rpc rule run running runtime s safe same "
    "sasl satisfied satisfy saw scheduled scheduler scheduling schema scheme scope scram search sec second seconds "
    "secret section secure security see seen segment segments select selector self send sender sending sensor sent "
    "separate separating sequence serde serialization serialize serializer server servers service serving session "
    "sessionid sessions set setting settings setup severe sha shard share short should shouldn shrinking shut "
    "shutdown shutting sid signal signature signed since single size sizes skew skip skipped skipping sleep sleeping "
    "slots slow slowly smaller snap snapshot snapshots so socket sockets some somehow something soon sooner space "
    "specific specified specify spent split splitting srv ssl stabilized stable stack stage stale standalone standard "
    "start started starting starts startup stat state states static stats status sticky still stop stopped stopping "
    "storage store stored strategy stray stream string stuck subject submitting subnet subscribed subscription subset "
    "substring subtype success successful successfully such suffix suggested suggests suitable summary sun supplied "
    "supplier supply support supported supports supposed sure svc swap sync synchronously system t table tag tail "
    "taken takes tampered target task tcp telemetry temporarily temporary terminate terminated terminating tgt than "
    "that the their then there these they things this though thread threads three threshold threw throttle throttled "
    "throttling through throughput throwable thrown tick ticket tier tiered till time timed timeout timer times "
    "timestamp tls tmp to together token tokens tombstone tombstones too took top topic topics total trace tracked "
    "transaction transactional transactions transient transiently transition transitioned transitioning tree tried "
    "trigger triggered triggering troubleshooting true truncate truncating truncation trust truststore try trying ttl "
    "twice txn txnlog txns type types unable unacceptable unassigned unattached unauthenticated unauthorized "
    "unavailable uncaught unclean undefined under underflow underlying unexpected unexpectedly unfence unfenced "
    "unhandled unification uninitialized unix unknown unloaded unloading unmapping unmatched unreachable unrecognised "
    "unrecognized unrecoverable unregister unregistered unregistering unreleased unresolved unsigned unstable "
    "unsuccessful unsupported until untrusted unwrap up update updated updating upgrade upgrading uptodate uri url "
    "urls us usage use used user username users uses using usr util utils uuid valid validate validated validating "
    "validation value values var vector verification verified verifier verify version versions via violation volume "
    "vote voted voter voters votes voting vs wait waited waiting warn warning was watch watcher watermark way we well "
    "went were what when where whether which while whitespace who whose why wide wildcard will with within without "
    "won word work worker working would wrap wrapper write writer writes writing written wrong wrote xid yet you your "
    "zero zeros zk znode zookeeper zstd zxid ";

}  // namespace kraftsim::incident::known_words
