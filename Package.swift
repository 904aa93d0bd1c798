// swift-tools-version: 6.2
import PackageDescription

/// `GANTRY_PLANTS=1 swift build -c release --scratch-path .build-plants` makes a build with bugs planted in it
/// (`Plant.swift`), to prove that the simulator finds them. No other build holds any.
let plants: [SwiftSetting] = Context.environment["GANTRY_PLANTS"] == "1" ? [.define("GANTRY_PLANTS")] : []

/// `Cluster/test` builds the product and its tests once: optimised, and with the checks of a debug build.
let checks: [SwiftSetting] =
  Context.environment["GANTRY_CHECKS"] == "1"
  ? [.unsafeFlags(["-assert-config", "Debug", "-enforce-exclusivity=checked"])]
  // To check exclusive access costs the leader 3 % of its time.
  : [.unsafeFlags(["-enforce-exclusivity=unchecked"], .when(configuration: .release))]

let settings: [SwiftSetting] =
  [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .treatAllWarnings(as: .error),
    // Without it generic code is not specialised across targets (sixty times slower in one measured loop).
    .unsafeFlags(["-cross-module-optimization"], .when(configuration: .release)),
  ] + checks + plants

/// For code that does not run for each request, and for tests. Optimising it would triple the time of its build.
let unoptimised: [SwiftSetting] = [.unsafeFlags(["-Onone"], .when(configuration: .release))]

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let deques = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let nioCore = Target.Dependency.product(name: "NIOCore", package: "swift-nio")
let nioPosix = Target.Dependency.product(name: "NIOPosix", package: "swift-nio")
let nioHTTP1 = Target.Dependency.product(name: "NIOHTTP1", package: "swift-nio")
let nioSSL = Target.Dependency.product(name: "NIOSSL", package: "swift-nio-ssl")
let nioTLS = Target.Dependency.product(name: "NIOTLS", package: "swift-nio")
let nioEmbedded = Target.Dependency.product(name: "NIOEmbedded", package: "swift-nio")
let histogram = Target.Dependency.product(name: "Histogram", package: "hdrhistogram-swift")

/// A target under `Sources/FOLDER/NAME`; `uses` may name only targets listed above it.
func layer(_ folder: String, _ name: String, uses: [Target.Dependency] = [], with more: [SwiftSetting] = []) -> Target {
  .target(name: name, dependencies: uses, path: "Sources/\(folder)/\(name)", swiftSettings: settings + more)
}

func tests(_ name: String, uses: [Target.Dependency], resources: [String] = []) -> Target {
  .testTarget(
    name: name, dependencies: uses, path: "Tests/\(name)", exclude: resources, swiftSettings: settings + unoptimised)
}

func library(_ name: String, pkgConfig: String, apt: String) -> Target {
  .systemLibrary(
    name: name, path: "Sources/SystemLibraries/\(name)", pkgConfig: pkgConfig, providers: [.apt([apt])])
}

/// A library that becomes part of the binary: pkg-config would name its shared form too.
func linkedIn(_ name: String, apt: String) -> Target {
  .systemLibrary(name: name, path: "Sources/SystemLibraries/\(name)", providers: [.apt([apt])])
}

let package = Package(
  name: "gantry",
  products: [
    .executable(name: "gantry", targets: ["gantry"]),
    // What the package in Benchmarks/ measures and is made of; nobody else may rely on it.
    .library(
      name: "GantryParts",
      targets: [
        "Bytes", "Items", "Expressions", "Environment", "Raft", "Journal", "Store", "Messages", "System", "Client",
        "History", "Load",
      ]),
    .library(name: "CNGHTTP2", targets: ["CNGHTTP2"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
  ],
  targets: [
    library("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    library("CNGHTTP2", pkgConfig: "libnghttp2", apt: "libnghttp2-dev"),
    library("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    linkedIn("CCrypto", apt: "libssl-dev"),
    linkedIn("CYAML", apt: "libyaml-dev"),
    linkedIn("CZstd", apt: "libzstd-dev"),
    // Only its header: the sink loads the library itself, so that no other process pays for it.
    .systemLibrary(
      name: "CPostgreSQL", path: "Sources/SystemLibraries/CPostgreSQL", providers: [.apt(["libpq-dev"])]),
    .target(name: "CShims", path: "Sources/SystemLibraries/CShims", cSettings: [.unsafeFlags(["-O2"])]),
    .target(name: "CCertificates", dependencies: [nioSSL], path: "Sources/SystemLibraries/CCertificates"),
    .target(name: "CCipher", dependencies: [nioSSL], path: "Sources/SystemLibraries/CCipher"),

    layer("Data", "Bytes", uses: ["CShims"]),
    layer("Data", "Digests", uses: ["CCrypto"]),
    layer("Data", "Items", uses: ["Bytes"]),
    layer("Data", "Expressions", uses: ["Bytes", "Items"]),
    layer("Data", "PartiQL", uses: ["Items", "Expressions"]),
    layer("Data", "Policies", uses: ["Bytes", "Items"], with: unoptimised),

    layer("Consensus", "Environment", uses: ["Bytes"]),
    layer("Consensus", "Raft", uses: ["Bytes", "Environment", deques]),

    layer("Simulation", "SimulatedDisk", uses: ["Bytes", "Environment"]),

    layer("Storage", "Journal", uses: ["Bytes", "Environment", "Raft", deques]),
    layer("Storage", "Store", uses: ["Bytes", "Environment", "Raft", "CSQLite", "CShims", deques]),

    layer("Cluster", "Messages", uses: ["Bytes", "Items", "Expressions"]),
    layer("Cluster", "Catalog", uses: ["Bytes", "Items", "Messages"]),
    layer("Cluster", "Archive", uses: ["Bytes", "Digests", "Items", "Environment", "Messages", "Catalog"]),
    layer("Cluster", "Shards", uses: ["Bytes", "Items", "Expressions", "Environment", "Store", "Messages", "Catalog"]),
    layer(
      "Cluster", "Replicas",
      uses: ["Bytes", "Items", "Environment", "Raft", "Journal", "Store", "Messages", "Catalog", "Shards", deques]),
    layer(
      "Cluster", "Node",
      uses: [
        "Bytes", "Environment", "Raft", "Journal", "Store", "Messages", "Catalog", "Shards", "Replicas", deques,
        "Items", "Archive",
      ]),
    layer(
      "Cluster", "Coordinator",
      uses: ["Bytes", "Items", "Expressions", "Environment", "Messages", "Catalog", deques]),

    layer("System", "Telemetry"),
    layer("System", "TLS", uses: ["CCertificates", nioCore, nioTLS, nioSSL, logging]),
    layer("System", "System", uses: ["Bytes", "Environment", "CShims"]),
    layer("System", "Settings", uses: ["CYAML"], with: unoptimised),
    layer("System", "Ciphers", uses: ["Environment", "CCipher"]),
    layer(
      "System", "KeyRings", uses: ["Bytes", "Digests", "Environment", "System", "Settings", "Ciphers"],
      with: unoptimised),
    layer(
      "System", "Transport",
      uses: ["Bytes", "Environment", "CNGHTTP2", "Telemetry", "TLS", nioCore, nioPosix, logging]),

    layer(
      "Edge", "Client", uses: ["Bytes", "Digests", "Items", "TLS", nioCore, nioPosix, nioHTTP1]),
    layer("Edge", "ItemFiles", uses: ["Bytes", "Items", "CZlib", "CZstd"]),
    layer(
      "Edge", "ObjectStores",
      uses: ["Bytes", "Digests", "Items", "Environment", "System", "Settings", "Ciphers", "KeyRings", "Client"],
      with: unoptimised),
    layer(
      "Edge", "Edge",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Messages", "Catalog", "Coordinator", "Telemetry", "CZlib",
        "CNGHTTP2", "Client", "PartiQL", "TLS", deques, nioCore, nioPosix, nioHTTP1, logging,
      ]),
    layer(
      "Edge", "Jobs",
      uses: [
        "Bytes", "Items", "Environment", "Messages", "Catalog", "Coordinator", "Telemetry", "Edge", nioCore, logging,
      ], with: unoptimised),
    layer(
      "Edge", "ControlPlane",
      uses: [
        "Bytes", "Items", "Policies", "Environment", "Messages", "Catalog", "Coordinator", "Telemetry", "Edge", "TLS",
        "Jobs", "Archive", "Digests", "Settings", "Client", "ObjectStores", "ItemFiles", logging,
        nioCore,
        nioPosix,
        nioHTTP1,
      ], with: unoptimised),
    layer(
      "Edge", "Interception",
      uses: [
        "Bytes", "Digests", "Items", "Expressions", "Environment", "Messages", "Catalog", "Coordinator", "Settings",
        "Client", "Edge", "ControlPlane", "TLS", deques, nioCore,
      ], with: unoptimised),
    layer(
      "Edge", "Access",
      uses: [
        "Bytes", "Digests", "Items", "Policies", "Environment", "Catalog", "Coordinator", "Telemetry", "Settings",
        "Ciphers", "KeyRings", "Client", "Edge", "ControlPlane", nioCore, nioHTTP1, logging,
      ], with: unoptimised),
    layer(
      "Edge", "Audit",
      uses: [
        "Bytes", "Digests", "Items", "Environment", "Catalog", "Coordinator", "Telemetry", "System", "Settings",
        "Ciphers", "KeyRings", "Edge", nioCore, logging,
      ], with: unoptimised),
    layer(
      "Processes", "Hosts",
      uses: [
        "Bytes", "Digests", "Environment", "Messages", "Catalog", "Node", "Coordinator", "Telemetry", "System",
        "Settings", "Transport", "Edge", nioCore, nioPosix, logging,
      ]),
    layer(
      "Processes", "Roles",
      uses: [
        "Bytes", "Items", "Environment", "Raft", "Journal", "Store", "Messages", "Catalog", "Shards", "Replicas",
        "Node", "Coordinator", "Telemetry", "System", "Settings", "Transport", "Edge", "ControlPlane", "Interception",
        "Hosts", "TLS", "Jobs", "ObjectStores", "Access", "Audit", "Ciphers", "KeyRings", nioCore, nioPosix, nioHTTP1,
        "Client", logging,
      ], with: unoptimised),

    layer("Sink", "SinkRows", uses: ["Bytes", "Digests", "Items", "CPostgreSQL"]),
    layer(
      "Sink", "Sink",
      uses: ["Bytes", "Digests", "Items", "Settings", "Telemetry", "Client", "CPostgreSQL", "SinkRows", logging],
      with: unoptimised),

    layer("Department", "HL7"),
    layer("Department", "Records", uses: ["Digests", "Items", "Client", "HL7"]),
    layer(
      "Department", "Gateway",
      uses: ["Environment", "Settings", "Telemetry", "TLS", "Client", "HL7", "Records", nioCore, nioPosix, logging],
      with: unoptimised),
    layer("Department", "StreamReading", uses: ["Items", "Client", "SinkRows", "Sink", logging], with: unoptimised),

    layer("Tools", "Losses", with: unoptimised),
    layer("Tools", "History", uses: ["Bytes", "Items"]),
    layer("Tools", "SampleData", uses: ["Bytes", "Items", "Environment", "Settings", "ItemFiles"]),
    layer(
      "Tools", "Supervisor",
      uses: [
        "Bytes", "Items", "Environment", "Settings", "Client", "System", "SampleData", "TLS", "CCertificates",
        "KeyRings", "Losses", nioCore, nioPosix,
      ],
      with: unoptimised),

    layer(
      "Tools", "LoadDriver",
      uses: [
        "Bytes", "Items", "Environment", "System", "Client", "History", "SampleData", histogram, deques, nioCore,
        nioPosix,
      ]),
    layer(
      "Tools", "Load",
      uses: [
        "Bytes", "Items", "Environment", "Settings", "System", "Client", "History", "SampleData", "LoadDriver",
        "Losses",
      ], with: unoptimised),
    layer(
      "Tools", "Application",
      uses: [
        "Bytes", "Digests", "Items", "Expressions", "PartiQL", "CZlib", "Client", "LoadDriver", "Load", nioCore,
        nioPosix, nioHTTP1,
      ], with: unoptimised),
    layer(
      "Tools", "Drills",
      uses: [
        "Items", "Environment", "Settings", "Client", "Sink", "History", "Supervisor", "Load", "Application", "HL7",
        "Records", "Gateway", "StreamReading", "Losses",
      ],
      with: unoptimised),

    layer(
      "Department", "Triggers",
      uses: [
        "Items", "Environment", "System", "Client", "Edge", "ControlPlane", "Sink", "StreamReading", "Supervisor",
        logging,
      ], with: unoptimised),
    layer(
      "Tools", "Copying", uses: ["Bytes", "Items", "Client", "Sink", "StreamReading", "Losses", "Supervisor", logging],
      with: unoptimised),
    .target(name: "CPageFiles", path: "Sources/Tools/CPageFiles"),
    .target(
      name: "COperatorPage", dependencies: ["CPageFiles"], path: "Sources/Tools/COperatorPage", exclude: ["page"]),
    .target(name: "CBoardPage", dependencies: ["CPageFiles"], path: "Sources/Department/CBoardPage", exclude: ["page"]),
    layer(
      "Department", "Board",
      uses: [
        "Digests", "Items", "System", "Settings", "TLS", "Client", "Edge", "ControlPlane", "Sink", "StreamReading",
        "CBoardPage", logging,
      ], with: unoptimised),

    layer(
      "Simulation", "Simulation",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "SimulatedDisk", "Raft", "Journal", "Store", "Messages",
        "Catalog", "Shards", "Replicas", "Node", "Coordinator", "History", "Ciphers", "Archive", deques,
      ]),

    .executableTarget(
      name: "gantry",
      dependencies: [
        "Bytes", "Items", "Policies", "Environment", "Messages", "Catalog", "Shards", "Replicas", "Node", "Coordinator",
        "System", "Settings", "Transport", "Telemetry", "ControlPlane", "Roles", "Client", "Sink", "History",
        "Supervisor", "Load", "Drills", "Simulation", "Audit", "HL7", "Records", "Gateway", "StreamReading", "KeyRings",
        "ObjectStores", "Copying", "Losses", "Edge", "COperatorPage",
        "Triggers", "Board", argumentParser, logging, nioCore, nioPosix, nioHTTP1,
      ],
      path: "Sources/gantry",
      swiftSettings: settings + unoptimised,
      linkerSettings: [
        // The argument parser uses a part of Foundation, which does not name the libraries that it needs itself.
        // Debug information is two thirds of the binary. Symbols stay: profilers and backtraces name functions by them.
        .unsafeFlags(
          [
            "-static-stdlib", "-lFoundationEssentials", "-l_FoundationCollections", "-l_FoundationCShims", "-lstdc++",
            "-Xlinker", "--strip-debug", "-Xlinker", "--no-export-dynamic", "-Xlinker", "--icf=safe",
          ],
          .when(platforms: [.linux], configuration: .release))
      ]),

    tests("BytesTests", uses: ["Bytes"]),
    tests("DigestsTests", uses: ["Digests", "Environment", "Ciphers", "KeyRings"]),
    tests("ItemsTests", uses: ["Bytes", "Items", "Environment"]),
    tests("ExpressionsTests", uses: ["Bytes", "Items", "Expressions", "Environment"]),
    tests("PartiQLTests", uses: ["Bytes", "Items", "Expressions", "PartiQL", "Environment"]),
    tests("PoliciesTests", uses: ["Policies", "Settings"], resources: ["cases"]),
    tests("EnvironmentTests", uses: ["Environment"]),
    tests("RaftTests", uses: ["Bytes", "Environment", "Raft"], resources: ["traces"]),
    tests("JournalTests", uses: ["Bytes", "Environment", "Raft", "Journal", "System", "SimulatedDisk", "Ciphers"]),
    tests("StoreTests", uses: ["Bytes", "Environment", "Raft", "Store", "System", "SimulatedDisk", "Ciphers"]),
    tests(
      "TransportTests",
      uses: ["Bytes", "Environment", "Telemetry", "Transport", "TLS", "CCertificates", nioCore, nioPosix, logging]),
    tests(
      "EdgeTests",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Messages", "Catalog", "Coordinator", "Telemetry", "CZlib",
        "Client", "Edge", "ControlPlane", nioCore, nioPosix, nioEmbedded, nioHTTP1,
        "Jobs", logging,
      ]),
    tests(
      "RolesTests",
      uses: [
        "Items", "Environment", "Journal", "Messages", "Catalog", "Node", "Telemetry", "Settings", "Hosts", "Roles",
        "SimulatedDisk", logging,
      ]),
    tests(
      "InterceptionTests",
      uses: ["Items", "Environment", "Messages", "Catalog", "Coordinator", "Settings", "Interception"]),
    tests("ItemFilesTests", uses: ["Environment", "Items", "ItemFiles"]),
    tests("ObjectStoresTests", uses: ["Environment", "Settings", "KeyRings", "ObjectStores"]),
    tests("SettingsTests", uses: ["Settings"]),
    tests("HistoryTests", uses: ["Environment", "History"]),
    tests("ClientTests", uses: ["Items", "Client", nioCore, nioPosix, nioHTTP1, nioSSL]),
    tests(
      "LoadTests",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Settings", "Client", "History", "SampleData", "Supervisor",
        "LoadDriver", "Load", nioCore, nioPosix,
      ]),
    tests(
      "SinkTests",
      uses: [
        "Bytes", "Items", "Environment", "Settings", "Telemetry", "Client", "SampleData", "SinkRows", "Sink", nioCore,
        nioPosix, nioHTTP1, logging,
      ]),
    tests(
      "DrillsTests",
      uses: ["Environment", "Settings", "Sink", "History", "Supervisor", "Load", "Application", "Drills"]),
    tests(
      "ApplicationTests",
      uses: ["Items", "Expressions", "Environment", "Messages", "Client", "Application", nioCore, nioPosix, nioHTTP1]),
    tests("HL7Tests", uses: ["HL7", "Records", "Gateway"]),
    tests("SampleDataTests", uses: ["Bytes", "Items", "Settings", "SampleData"]),
    tests("SupervisorTests", uses: ["Bytes", "Items", "Settings", "System", "Supervisor"]),
    tests("ArchiveTests", uses: ["Bytes", "Items", "Environment", "Messages", "Catalog", "Archive", "SimulatedDisk"]),
    tests("CatalogTests", uses: ["Bytes", "Items", "Environment", "Messages", "Catalog"]),
    tests(
      "ShardsTests",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Raft", "Store", "Messages", "Catalog", "Shards",
        "SimulatedDisk",
      ]),
    tests(
      "NodeTests",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Raft", "Journal", "Store", "Messages", "Catalog", "Shards",
        "Replicas", "Node", "SimulatedDisk", "System", "Ciphers",
      ]),
    tests("ReplicasTests", uses: ["Bytes", "Items", "Environment", "Raft", "Messages", "Shards", "Replicas"]),
    tests("CoordinatorTests", uses: ["Bytes", "Items", "Environment", "Messages", "Catalog", "Coordinator"]),
    tests(
      "SimulationTests",
      uses: [
        "Bytes", "Items", "Expressions", "Environment", "Raft", "Messages", "Catalog", "Node", "Coordinator",
        "SimulatedDisk", "Archive", "Replicas", "Simulation",
      ]),
    tests(
      "ClusterTests",
      uses: [
        "Bytes", "Items", "Environment", "Messages", "Catalog", "Raft", "Journal", "System", "Client", "History",
        "Supervisor", "Load", "Sink",
      ]),
  ]
)

let fuzzed: [Target.Dependency] = [
  "Bytes", "Items", "Expressions", "Policies", "Environment", "Journal", "Store", "Messages", "Catalog", "Shards",
  "Replicas", "Coordinator", "Telemetry", "Transport", "Client", "Edge", "ControlPlane", "Access", "HL7", nioCore,
  "ItemFiles", "Archive", "ObjectStores", "Jobs", "Audit", "KeyRings", "SimulatedDisk", nioEmbedded, nioHTTP1,
]

// `Cluster/fuzz` builds the entry points of FuzzTests as a program, and instruments only our own code.
if Context.environment["GANTRY_FUZZ"] == "1" {
  let sanitizers: [String] = ["-sanitize=fuzzer,address"]
  for target in package.targets where target.swiftSettings != nil {
    // These see every byte of an input, and are small.
    let isHot: Bool = ["Bytes", "Items", "Expressions", "PartiQL", "HL7", "ItemFiles"].contains(target.name)
    target.swiftSettings?.append(.unsafeFlags(sanitizers + (isHot ? ["-O", "-assert-config", "Debug"] : [])))
  }
  package.targets.append(
    .executableTarget(
      name: "Fuzzer", dependencies: fuzzed, path: "Tests/FuzzTests",
      exclude: ["corpus", "CorpusTests.swift", "ServedBodiesTests.swift"],
      swiftSettings: settings + [.unsafeFlags(sanitizers)], linkerSettings: [.unsafeFlags(sanitizers)]))
} else {
  package.targets.append(tests("FuzzTests", uses: fuzzed, resources: ["corpus", "Driver.swift"]))
}
