// swift-tools-version: 6.2
import PackageDescription

/// `GANTRY_PLANTS=1 swift build -c release --scratch-path .build-plants` makes a build with bugs planted in it
/// (`Plant.swift`), to prove that the simulator finds them. No other build holds any.
let plants: [SwiftSetting] = Context.environment["GANTRY_PLANTS"] == "1" ? [.define("GANTRY_PLANTS")] : []

func inRelease(_ flags: String...) -> SwiftSetting { .unsafeFlags(flags, .when(configuration: .release)) }

let settings: [SwiftSetting] =
  [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    // Without it generic code is not specialised across targets (sixty times slower in one measured loop).
    inRelease("-cross-module-optimization"),
    // The tests link the objects that we ship, so one build serves both.
    inRelease("-enable-testing"),
    // With one object for a target, code that its files share is compiled once. The linker drops debug information.
    inRelease("-Xfrontend", "-enable-single-module-llvm-emission", "-Xfrontend", "-gnone"),
  ] + plants

/// For commands and tests. Code that runs for each request or item must not have it.
let unoptimised = [inRelease("-Onone")]

let staticRuntime: [LinkerSetting] = [
  // The argument parser uses a part of Foundation, which does not name the libraries that it needs itself.
  // Debug information is two thirds of the binary. Symbols stay: profilers and backtraces name functions by them.
  .unsafeFlags(
    [
      "-static-stdlib", "-lFoundationEssentials", "-l_FoundationCollections", "-l_FoundationCShims", "-lstdc++",
      "-Xlinker", "--strip-debug", "-Xlinker", "--no-export-dynamic", "-Xlinker", "--icf=safe",
    ],
    .when(platforms: [.linux], configuration: .release))
]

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

/// Our dependencies bring these, and we pin every package that gets compiled. Swift warns of a pin that no target uses.
let indirect: [Target.Dependency] = [
  .product(name: "Atomics", package: "swift-atomics"), .product(name: "Numerics", package: "swift-numerics"),
]

/// A target in `Sources/FOLDER/NAME`. It may use only targets that are listed above it.
func target(_ path: String, uses: [Target.Dependency] = [], with more: [SwiftSetting] = [], exclude: [String] = [])
  -> Target
{
  let name = String(path.split(separator: "/")[1])
  return .target(
    name: name, dependencies: uses, path: "Sources/\(path)", exclude: exclude, swiftSettings: settings + more)
}

/// These compute so much in their models that optimising saves more time than it takes.
let optimisedTests = ["HistoryTests", "ItemsTests"]

func tests(_ name: String, uses: [Target.Dependency], resources: [String] = []) -> Target {
  .testTarget(
    name: name, dependencies: uses, path: "Tests/\(name)", exclude: resources,
    swiftSettings: settings + (optimisedTests.contains(name) ? [] : unoptimised))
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
    // These libraries exist only for the package in Benchmarks/. They are no promise: any commit may change them.
    .library(
      name: "GantryParts",
      targets: [
        "Bytes", "Items", "Expressions", "Environment", "Raft", "Journal", "Store", "Messages", "System", "Client",
        "History", "ReportKit", "Load",
      ]),
    .library(name: "MirrorParts", targets: ["Client", "Items", "OS", "PostgreSQL", "Streams", "Sink"]),
    .library(name: "CNGHTTP2", targets: ["CNGHTTP2"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
    .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
    .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
    // CCertificates and CCipher use its copy of BoringSSL, which any version may change.
    .package(url: "https://github.com/apple/swift-nio-ssl", exact: "2.37.6"),
    .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", exact: "0.2.0"),
    .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
    .package(url: "https://github.com/apple/swift-numerics", exact: "1.1.1"),
  ],
  targets: [
    library("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    library("CNGHTTP2", pkgConfig: "libnghttp2", apt: "libnghttp2-dev"),
    .systemLibrary(name: "CMalloc", path: "Sources/SystemLibraries/CMalloc"),
    library("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    linkedIn("CCrypto", apt: "libssl-dev"),
    linkedIn("CHiredis", apt: "libhiredis-dev"),
    linkedIn("CYAML", apt: "libyaml-dev"),
    linkedIn("CZstd", apt: "libzstd-dev"),
    // Only its header: PostgreSQL loads the library at run time, so that only the processes that use it pay for it.
    .systemLibrary(
      name: "CPostgreSQL", path: "Sources/SystemLibraries/CPostgreSQL", providers: [.apt(["libpq-dev"])]),
    .target(name: "CShims", path: "Sources/SystemLibraries/CShims", cSettings: [.unsafeFlags(["-O2"])]),
    .target(name: "COldGlibc", path: "Sources/SystemLibraries/COldGlibc", publicHeadersPath: "."),
    .target(name: "CCertificates", dependencies: [nioSSL], path: "Sources/SystemLibraries/CCertificates"),
    .target(name: "CCipher", dependencies: [nioSSL], path: "Sources/SystemLibraries/CCipher"),

    target("Base/Bytes", uses: ["CShims"]),
    target("Base/Digests", uses: ["CCrypto"]),
    target("Base/Dates"),
    target("Base/Encodings"),
    target("Base/Environment"),
    target("Base/Losses"),

    target("Data/Items", uses: ["Bytes"]),
    target("Data/Expressions", uses: ["Bytes", "Items"]),
    target("Data/PartiQL", uses: ["Expressions", "Items"]),
    target("Data/Policies", uses: ["Bytes", "Dates", "Items"]),
    target("Data/ItemFiles", uses: ["Bytes", "CZlib", "CZstd", "Encodings", "Items"]),

    target("Database/Raft", uses: ["Bytes", "Environment", deques]),
    target("Database/Journal", uses: ["Bytes", "Environment", "Raft", deques]),
    target("Database/Store", uses: ["Bytes", "CSQLite", "Environment", "Raft"]),
    target("Database/Messages", uses: ["Bytes", "Digests", "Expressions", "Items"]),
    target("Database/Catalog", uses: ["Bytes", "Items", "Messages"]),
    target("Database/Archive", uses: ["Bytes", "Catalog", "Digests", "Environment", "Items", "Messages"]),
    target(
      "Database/Shards", uses: ["Bytes", "Catalog", "Environment", "Expressions", "Items", "Messages", "Raft", "Store"]),
    target(
      "Database/Replicas",
      uses: ["Bytes", "Catalog", "Environment", "Items", "Journal", "Messages", "Raft", "Shards", "Store", deques]),
    target(
      "Database/Node",
      uses: [
        "Archive", "Bytes", "Catalog", "Environment", "Items", "Journal", "Messages", "Raft", "Replicas", "Shards",
        "Store", deques,
      ]),
    target("Database/Coordinator", uses: ["Bytes", "Catalog", "Environment", "Items", "Messages", deques]),

    target("Platform/System", uses: ["CShims", "Environment"]),
    target("Platform/OS", uses: ["Bytes", "CShims", "Dates", "Environment", "Items", nioCore, nioPosix]),
    target("Platform/Telemetry", uses: ["OS"]),
    target("Platform/TLS", uses: ["CCertificates", "OS", logging, nioCore, nioSSL, nioTLS]),
    target("Platform/Settings", uses: ["CYAML", "Encodings", "OS"], with: unoptimised),
    target("Platform/Ciphers", uses: ["CCipher", "Environment"]),
    target("Platform/KeyRings", uses: ["Bytes", "Ciphers", "Digests", "Environment", "OS", "Settings", "System"]),
    target(
      "Platform/AuditFiles",
      uses: ["Bytes", "Ciphers", "Dates", "Digests", "Environment", "Items", "KeyRings", "Settings", "System"]),
    target(
      "Platform/Transport",
      uses: ["Bytes", "CNGHTTP2", "Environment", "OS", "TLS", "Telemetry", logging, nioCore, nioPosix]),
    target(
      "Platform/HTTPServer",
      uses: [
        "Bytes", "CNGHTTP2", "CZlib", "Dates", "Environment", "OS", "TLS", "Telemetry", nioCore, nioHTTP1, nioPosix,
      ]),
    .target(name: "CEmbeddedFiles", path: "Sources/Platform/CEmbeddedFiles"),
    target("Platform/EmbeddedFiles", uses: ["CEmbeddedFiles"]),
    target("Platform/Serving", uses: ["Bytes", "HTTPServer", "OS", "Settings", "System", "Telemetry", logging]),

    target("Clients/Client", uses: ["Bytes", "Dates", "Digests", "Items", "OS", "TLS", nioCore, nioHTTP1, nioPosix]),
    target("Clients/PostgreSQL", uses: ["Bytes", "CPostgreSQL", "Dates", "Settings"]),
    target("Clients/Tables", uses: ["Client", "Items"]),
    target("Clients/Streams", uses: ["Bytes", "Client", "Dates", "Items", "OS", logging]),
    target("Clients/Delegation", uses: ["Bytes", "Client", "Digests", "Items", "OS", "Streams"]),
    target(
      "Clients/ObjectStores",
      uses: [
        "Bytes", "CCrypto", "Ciphers", "Client", "Digests", "Environment", "Items", "KeyRings", "OS", "Settings",
        "Streams", "System", nioCore, nioPosix,
      ]),

    target(
      "Server/DataAPI",
      uses: [
        "Bytes", "Catalog", "Client", "Coordinator", "Dates", "Delegation", "Environment", "Expressions", "HTTPServer",
        "Items", "Messages", "OS", "PartiQL", "TLS", "Telemetry", deques, nioCore, nioHTTP1, nioPosix,
      ]),
    target(
      "Server/Jobs",
      uses: [
        "Bytes", "Catalog", "Coordinator", "DataAPI", "Dates", "Environment", "Items", "Messages", "Telemetry", logging,
        nioCore,
      ]),
    target(
      "Server/TableAPI",
      uses: [
        "Bytes", "Catalog", "Coordinator", "DataAPI", "Dates", "Environment", "HTTPServer", "Items", "Jobs", "Messages",
        "Policies", "Settings",
      ]),
    target(
      "Server/Backups",
      uses: [
        "Archive", "Bytes", "Catalog", "Coordinator", "DataAPI", "Dates", "Environment", "Items", "Jobs", "Messages",
        "TableAPI", nioCore, nioPosix,
      ]),
    target(
      "Server/Transfers",
      uses: [
        "Archive", "Backups", "Bytes", "Catalog", "Client", "Coordinator", "DataAPI", "Dates", "Digests", "Environment",
        "ItemFiles", "Items", "Jobs", "Messages", "ObjectStores", "Settings", "TableAPI", logging,
      ]),
    target(
      "Server/Kinesis",
      uses: [
        "Bytes", "Catalog", "Client", "Coordinator", "DataAPI", "Environment", "Items", "Jobs", "Messages",
        "ObjectStores", "Settings", "TableAPI", "Telemetry", logging,
      ]),
    target(
      "Server/Interception",
      uses: [
        "Bytes", "Catalog", "Client", "Coordinator", "DataAPI", "Delegation", "Digests", "Environment", "Expressions",
        "HTTPServer", "Items", "Messages", "Settings", "TLS", "TableAPI", deques, nioCore,
      ]),
    target(
      "Server/Access",
      uses: [
        "Bytes", "Catalog", "Ciphers", "Client", "Coordinator", "DataAPI", "Dates", "Delegation", "Digests",
        "Environment", "HTTPServer", "Items", "KeyRings", "Policies", "Settings", "TableAPI", "Telemetry", logging,
        nioCore, nioHTTP1,
      ]),
    target(
      "Server/Audit",
      uses: [
        "AuditFiles", "Bytes", "Catalog", "Coordinator", "DataAPI", "Dates", "Delegation", "Digests", "Environment",
        "HTTPServer", "Items", "KeyRings", "Settings", "System", "Telemetry", logging, nioCore,
      ]),
    target(
      "Server/Runtime",
      uses: [
        "Access", "Archive", "Audit", "Backups", "Bytes", "Catalog", "Ciphers", "Client", "Coordinator", "DataAPI",
        "Dates",
        "Digests", "Environment", "HTTPServer", "Interception", "Items", "Jobs", "Journal", "KeyRings", "Kinesis",
        "Messages",
        "Node", "OS", "ObjectStores", "Raft", "Serving", "Settings", "Shards", "Store", "System", "TLS", "TableAPI",
        "Telemetry", "Transfers", "Transport", logging, nioCore, nioPosix,
      ]),

    target(
      "Services/ServiceKit",
      uses: ["HTTPServer", "Items", "OS", "Serving", "Settings", "System", "Telemetry", logging, nioCore, nioPosix]),
    target(
      "Services/Sink",
      uses: [
        "Bytes", "Client", "Dates", "Digests", "EmbeddedFiles", "Items", "OS", "PostgreSQL", "Settings", "Streams",
        "Telemetry", logging,
      ]),
    target("Services/Cache", uses: ["CHiredis", "Digests", "Items", "OS", "ServiceKit", "Settings", "Telemetry"]),
    target(
      "Services/Triggers",
      uses: [
        "Client", "Environment", "HTTPServer", "Items", "OS", "ServiceKit", "Settings", "Streams", "System", "TLS",
        logging,
      ]),

    target("Radiology/TimeZones", uses: ["Dates", "OS", "Settings"]),
    target("Radiology/DocumentKit", uses: ["Bytes", "Client", "Items", "OS", "ServiceKit", "Settings", "Tables"]),
    target(
      "Radiology/FHIRKit", uses: ["DocumentKit", "ImageKit", "OS", "ServiceKit", "Settings", "TimeZones"],
      with: unoptimised),
    target("Radiology/HL7", uses: ["Bytes", "Dates", "Encodings", "TimeZones"]),
    target(
      "Radiology/ImageKit",
      uses: [
        "Bytes", "Client", "Dates", "Digests", "DocumentKit", "Items", "OS", "ServiceKit", "Settings", "TimeZones",
      ]),
    target(
      "Radiology/Records",
      uses: [
        "Bytes", "Client", "Digests", "Environment", "HL7", "ImageKit", "ItemFiles", "Items", "OS", "ObjectStores",
        "ServiceKit", "Streams", "Tables", "TimeZones", logging,
      ]),
    target(
      "Radiology/DepartmentKit", uses: ["Cache", "ImageKit", "OS", "ServiceKit", "Settings", "TimeZones"],
      with: unoptimised),
    target(
      "Radiology/Senders",
      uses: [
        "Bytes", "Client", "Digests", "Environment", "HL7", "ImageKit", "Items", "OS", "ObjectStores", "Settings",
        "TLS", "TimeZones", nioCore, nioPosix,
      ]),
    target(
      "Radiology/Gateway",
      uses: [
        "Client", "DepartmentKit", "Digests", "Environment", "HL7", "ImageKit", "Items", "OS", "ObjectStores",
        "Records", "Senders", "ServiceKit", "Settings", "TLS", "Telemetry", "TimeZones", logging, nioCore, nioPosix,
      ]),
    .target(
      name: "CBoardPage", dependencies: ["CEmbeddedFiles"], path: "Sources/Radiology/CBoardPage", exclude: ["page"]),
    target(
      "Radiology/Board",
      uses: [
        "Bytes", "CBoardPage", "Cache", "Client", "DepartmentKit", "Digests", "DocumentKit", "EmbeddedFiles",
        "Environment", "ImageKit",
        "HTTPServer", "Items", "OS", "ObjectStores", "PostgreSQL", "Records", "ServiceKit", "Settings", "Sink",
        "Streams", "System", "TLS", "Tables", "Telemetry", "TimeZones", logging,
      ]),
    target(
      "Radiology/DocumentStore",
      uses: [
        "Bytes", "Dates", "Digests", "DocumentKit", "Environment", "OS", "ObjectStores", "ServiceKit", "Settings",
        "System",
        "Telemetry",
        logging, nioPosix,
      ]),
    .target(
      name: "CFHIRDefinitions", dependencies: ["CEmbeddedFiles"], path: "Sources/Radiology/CFHIRDefinitions",
      exclude: ["r4", "extract.py", "README.md"]),
    target("Radiology/FHIRModel", uses: ["Bytes", "CFHIRDefinitions", "Dates", "EmbeddedFiles", "Items"]),
    .target(
      name: "CReportCodes", dependencies: ["CEmbeddedFiles"], path: "Sources/Radiology/CReportCodes", exclude: ["data"]),
    target(
      "Radiology/ReportCodes", uses: ["Bytes", "CReportCodes", "Digests", "EmbeddedFiles", "ItemFiles", "Items"],
      exclude: ["README.md"]),
    target(
      "Radiology/FHIRSearch",
      uses: ["Bytes", "Digests", "FHIRKit", "FHIRModel", "Items", "PostgreSQL", "Settings", "TimeZones"],
      exclude: ["README.md"]),
    target("Radiology/StoreSupport", uses: ["CZstd", "OS", logging]),
    target(
      "Radiology/ImageStore",
      uses: [
        "Bytes", "CZlib", "Client", "Dates", "Digests", "DocumentKit", "Environment", "ImageKit", "Items", "OS",
        "ObjectStores",
        "Records", "ServiceKit", "StoreSupport", "Tables", "Telemetry", logging, nioPosix,
      ]),
    target(
      "Radiology/FHIRStore",
      uses: [
        "Bytes", "Client", "Dates", "Digests", "DocumentKit", "Environment", "FHIRKit", "FHIRModel", "FHIRSearch",
        "Items", "OS", "ObjectStores", "PostgreSQL", "StoreSupport",
      ]),

    target(
      "Operating/ServiceList",
      uses: ["Cache", "DepartmentKit", "DocumentKit", "FHIRKit", "ImageKit", "ServiceKit", "Triggers"]),
    target("Operating/SampleData", uses: ["Dates", "Environment", "ItemFiles", "Items", "Settings"]),
    target(
      "Operating/Topology",
      uses: [
        "Bytes", "CCertificates", "Client", "Dates", "DocumentKit", "EmbeddedFiles", "Encodings", "Items", "KeyRings",
        "Losses", "OS", "SampleData", "ServiceKit", "ServiceList", "Settings", "System", "TLS", "TimeZones",
        "Triggers", nioCore,
      ], with: unoptimised),
    target(
      "Operating/Templates", uses: ["Items", "OS", "Settings", "Topology"], with: unoptimised, exclude: ["README.md"]),
    target(
      "Operating/Supervisor",
      uses: [
        "Bytes", "Client", "Environment", "Items", "OS", "ObjectStores", "ServiceKit", "Settings", "System",
        "TLS", "Topology", nioCore, nioPosix,
      ],
      with: unoptimised),
    target(
      "Operating/Admin",
      uses: [
        "Client", "Dates", "Items", "KeyRings", "Losses", "OS", "ServiceKit", "Settings", "Supervisor", "System", "TLS",
        "Tables", "Telemetry", "Topology", "Transport",
      ],
      with: unoptimised),
    target("Operating/Restoring", uses: ["Admin", "Bytes", "Client", "Dates", "Items", "OS", "Tables", "Topology"]),
    target(
      "Operating/Lifecycle",
      uses: [
        "Admin", "AuditFiles", "Bytes", "Ciphers", "Client", "Digests", "DocumentKit", "Environment", "Items",
        "KeyRings", "Losses", "OS", "ObjectStores", "PostgreSQL", "Restoring", "SampleData", "ServiceKit", "Settings",
        "Sink", "Streams", "Supervisor", "Topology", "Triggers",
      ], with: unoptimised),
    target("Operating/Copying", uses: ["Bytes", "Client", "Items", "Losses", "OS", "Streams", logging]),
    .target(
      name: "COperatorPage", dependencies: ["CEmbeddedFiles"], path: "Sources/Operating/COperatorPage",
      exclude: ["page"]),

    target("Testing/History", uses: ["Bytes", "Items"]),
    target("Testing/ReportKit", uses: ["Items", "OS", histogram]),
    target("Testing/TableKit", uses: ["Expressions", "Items", "PartiQL"]),
    target(
      "Testing/Load",
      uses: [
        "Bytes", "Client", "Dates", "EmbeddedFiles", "Environment", "Expressions", "History", "Items", "Losses", "OS",
        "PartiQL", "ReportKit", "SampleData", "Settings", "System", "TableKit", "Tables", deques, nioCore, nioPosix,
      ]),
    target(
      "Testing/CallAnalysis",
      uses: [
        "Bytes", "CZlib", "Client", "Digests", "Expressions", "HTTPServer", "Items", "OS", "PartiQL", "ReportKit",
        "Settings", "TableKit", nioCore, nioHTTP1, nioPosix,
      ]),
    target(
      "Testing/Drills",
      uses: [
        "Admin", "Bytes", "CallAnalysis", "Client", "DepartmentKit", "EmbeddedFiles", "Environment", "FHIRKit",
        "HL7", "History", "ImageKit", "Items", "Lifecycle", "Load", "Losses", "OS", "ObjectStores",
        "PostgreSQL", "ReportKit", "Restoring", "Senders", "Settings", "Sink", "Streams", "Supervisor", "Tables",
        "Topology",
      ]),
    target(
      "Testing/Exploring",
      uses: [
        "Admin", "Bytes", "CallAnalysis", "Client", "Dates", "Drills", "Environment", "Expressions", "Items",
        "OS", "ObjectStores", "ReportKit", "TableKit", "Topology",
      ]),
    target(
      "Testing/Recording",
      uses: [
        "CallAnalysis", "Client", "Drills", "Environment", "Expressions", "Items", "OS", "PartiQL", "ReportKit",
        "TableKit", "Topology",
      ]),
    target("Testing/SimulatedDisk", uses: ["Environment"]),
    target(
      "Testing/Simulation",
      uses: [
        "Archive", "Bytes", "Catalog", "Ciphers", "Coordinator", "Environment", "Expressions", "History", "Items",
        "Journal", "Messages", "Node", "Raft", "Replicas", "SimulatedDisk", "Store",
      ]),

    .executableTarget(
      name: "gantry",
      dependencies: [
        "Access", "Archive", "Catalog", "Messages", "Admin", "Audit", "AuditFiles", "Backups", "Board", "Bytes",
        "COperatorPage", "Cache", "CallAnalysis", "Client", "Copying", "CMalloc", "COldGlibc", "CSQLite", "DataAPI",
        "Dates",
        "Delegation", "Encodings",
        "DepartmentKit", "DocumentKit", "Drills", "EmbeddedFiles", "Environment", "Exploring", "Gateway", "HL7",
        "HTTPServer", "FHIRKit", "History", "ImageKit", "Items", "KeyRings", "Lifecycle", "Load", "Losses", "Node",
        "OS", "ObjectStores", "Policies", "PostgreSQL", "Recording", "Records", "ReportKit", "Restoring", "Runtime",
        "Senders", "ServiceKit", "Serving", "Settings", "Simulation", "Sink", "Streams", "Supervisor", "System", "TLS",
        "Telemetry", "Templates", "TimeZones", "Topology", "Triggers", argumentParser, logging, nioCore, nioPosix,
      ] + indirect,
      path: "Sources/gantry",
      swiftSettings: settings + unoptimised,
      linkerSettings: staticRuntime),

    tests("BytesTests", uses: ["Bytes"]),
    tests("DatesTests", uses: ["Dates", "Environment"]),
    tests("DigestsTests", uses: ["Bytes", "Ciphers", "Digests", "Environment", "KeyRings"]),
    tests("ItemsTests", uses: ["Bytes", "Environment", "Items"]),
    tests("ExpressionsTests", uses: ["Bytes", "Environment", "Expressions", "Items"]),
    tests("PartiQLTests", uses: ["Bytes", "Environment", "Expressions", "Items", "PartiQL"]),
    tests("PoliciesTests", uses: ["Policies", "Settings"], resources: ["cases"]),
    tests("EnvironmentTests", uses: ["Environment"]),
    tests("RaftTests", uses: ["Bytes", "Environment", "Raft"], resources: ["traces"]),
    tests("JournalTests", uses: ["Bytes", "Ciphers", "Environment", "Journal", "Raft", "SimulatedDisk", "System"]),
    tests("StoreTests", uses: ["Bytes", "Ciphers", "Environment", "Raft", "SimulatedDisk", "Store", "System"]),
    tests(
      "TransportTests",
      uses: ["Bytes", "CCertificates", "Environment", "TLS", "Telemetry", "Transport", logging, nioCore, nioPosix]),
    tests(
      "APITests",
      uses: [
        "Access", "Backups", "Bytes", "CZlib", "Catalog", "Coordinator", "DataAPI", "Environment", "Expressions",
        "HTTPServer", "Items", "Jobs", "Messages", "OS", "Runtime", "TableAPI", "Telemetry", logging, nioCore,
        nioEmbedded, nioHTTP1, nioPosix,
      ]),
    tests(
      "RuntimeTests",
      uses: [
        "Catalog", "Environment", "Items", "Journal", "Messages", "Node", "OS", "Runtime", "Serving", "Settings",
        "SimulatedDisk", "Telemetry", "Transport", logging,
      ]),
    tests(
      "InterceptionTests",
      uses: [
        "Catalog", "Coordinator", "DataAPI", "Environment", "HTTPServer", "Interception", "Items", "Messages",
        "Settings",
      ]),
    tests(
      "KinesisTests",
      uses: ["Catalog", "Coordinator", "Environment", "Items", "Kinesis", "Messages", "Settings", "Telemetry"]),
    tests("ItemFilesTests", uses: ["Encodings", "Environment", "ItemFiles", "Items"]),
    tests("ObjectStoresTests", uses: ["Environment", "KeyRings", "ObjectStores", "Settings"]),
    tests("SettingsTests", uses: ["CBoardPage", "COperatorPage", "EmbeddedFiles", "Settings"]),
    tests("HistoryTests", uses: ["Environment", "History"]),
    tests("ClientTests", uses: ["Client", "Items", "Tables", nioCore, nioHTTP1, nioPosix, nioSSL]),
    tests(
      "LoadTests",
      uses: [
        "Client", "Environment", "Expressions", "History", "Items", "Load", "ReportKit", "SampleData", "Settings",
        "TableKit", "Topology", nioCore, nioPosix,
      ]),
    tests(
      "SinkTests",
      uses: [
        "Cache", "Client", "Dates", "Environment", "Items", "OS", "PostgreSQL", "Settings", "Sink", "Streams",
        "Telemetry", logging, nioCore, nioHTTP1, nioPosix,
      ]),
    tests(
      "DrillsTests",
      uses: [
        "Admin", "CallAnalysis", "Client", "Drills", "EmbeddedFiles", "Environment", "History", "Items",
        "Load", "OS", "ReportKit", "Restoring", "Senders", "Settings", "Sink", "Streams", "Topology",
      ]),
    tests(
      "CallAnalysisTests",
      uses: ["CallAnalysis", "Client", "Environment", "Expressions", "Items", "Messages", nioCore, nioHTTP1, nioPosix]),
    tests(
      "ExploringTests",
      uses: ["CallAnalysis", "Client", "Environment", "Exploring", "Items", "OS", "ReportKit"]),
    tests("HL7Tests", uses: ["Gateway", "HL7", "Records", "Senders", "ServiceKit", "TimeZones"]),
    tests("ChartTests", uses: ["Client", "Environment", "HL7", "ImageKit", "Items", "Records", "Settings"]),
    tests(
      "FHIRTests", uses: ["FHIRModel", "FHIRSearch", "Items", "ReportCodes", "Senders", "Settings", "TimeZones"],
      resources: ["cases"]),
    tests("SampleDataTests", uses: ["Bytes", "Dates", "Items", "SampleData", "Settings"]),
    tests(
      "SupervisorTests",
      uses: [
        "Admin", "Client", "EmbeddedFiles", "Items", "Lifecycle", "OS", "Restoring", "ServiceKit", "Settings",
        "Supervisor", "System", "Telemetry", "Templates", "Topology", logging,
      ]),
    tests("ArchiveTests", uses: ["Archive", "Bytes", "Catalog", "Environment", "Items", "Messages", "SimulatedDisk"]),
    tests("CatalogTests", uses: ["Bytes", "Catalog", "Environment", "Items", "Messages"]),
    tests(
      "ShardsTests",
      uses: [
        "Bytes", "Catalog", "Environment", "Expressions", "Items", "Messages", "Raft", "Shards", "SimulatedDisk",
        "Store",
      ]),
    tests(
      "NodeTests",
      uses: [
        "Bytes", "Catalog", "Ciphers", "Environment", "Expressions", "Items", "Journal", "Messages", "Node", "Raft",
        "Replicas", "Shards", "SimulatedDisk", "Store",
      ]),
    tests("ReplicasTests", uses: ["Bytes", "Environment", "Items", "Messages", "Raft", "Replicas", "Shards"]),
    tests("CoordinatorTests", uses: ["Bytes", "Catalog", "Coordinator", "Environment", "Items", "Messages"]),
    tests(
      "SimulationTests",
      uses: [
        "Archive", "Catalog", "Coordinator", "Environment", "Expressions", "Items", "Messages", "Node", "Raft",
        "Replicas", "Shards", "SimulatedDisk", "Simulation", "Store",
      ]),
    .target(name: "CAllocations", path: "Tests/CAllocations"),
    tests(
      "CountTests",
      uses: [
        "CAllocations", "Catalog", "Coordinator", "DataAPI", "Environment", "HTTPServer", "Items", "Messages", "Node",
        "Runtime", "SimulatedDisk", "Simulation", "Telemetry", nioCore, nioEmbedded,
      ]),
    tests(
      "ClusterTests",
      uses: [
        "Admin", "Bytes", "Catalog", "Client", "EmbeddedFiles", "Environment", "History", "Items", "Journal", "Load",
        "Messages", "OS", "PostgreSQL", "Raft", "Sink", "Streams", "Supervisor", "System", "Topology",
      ]),
  ]
)

var fuzzed: [Target.Dependency] = [
  "Access", "Archive", "Audit", "AuditFiles", "Bytes", "Catalog", "Client", "Coordinator", "DataAPI", "Environment",
  "Expressions",
  "HL7", "HTTPServer", "Interception", "ItemFiles", "Items", "Jobs", "Journal", "KeyRings", "Kinesis", "Load",
  "Messages", "ObjectStores", "Policies", "Replicas", "Runtime", "Settings", "Shards", "SimulatedDisk", "Store",
  "TableAPI", "Telemetry", "Transfers", "Transport", nioCore, nioEmbedded, nioHTTP1,
]
var fuzzSettings: [SwiftSetting] = []

// `GANTRY_RADIOLOGY=1 swift build` adds the second executable. Without it, nobody fetches or installs its libraries.
if Context.environment["GANTRY_RADIOLOGY"] == "1" {
  let hummingbird = Target.Dependency.product(name: "HummingbirdCore", package: "hummingbird")
  package.dependencies += [
    .package(url: "https://github.com/hummingbird-project/hummingbird", exact: "2.28.1", traits: []),
    .package(url: "https://github.com/apple/swift-async-algorithms", exact: "1.1.4"),
    .package(url: "https://github.com/apple/swift-http-types", exact: "1.8.0"),
    .package(url: "https://github.com/apple/swift-nio-extras", exact: "1.35.2"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", exact: "2.13.0"),
  ]
  let indirect: [Target.Dependency] = [
    .product(name: "AsyncAlgorithms", package: "swift-async-algorithms"),
    .product(name: "HTTPTypes", package: "swift-http-types"),
    .product(name: "NIOExtras", package: "swift-nio-extras"),
    .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
  ]
  let dicomLibraries = [
    "dcmdata", "dcmimage", "dcmimgle", "dcmjpeg", "dcmjpls", "dcmnet", "dcmtls", "oflog", "ofstd", "openjph", "z",
  ]
  package.products += ["gantry-radiology", "gantry-dicom"].map { .executable(name: $0, targets: [$0]) }
  package.targets += [
    library("COpenJPEG", pkgConfig: "libopenjp2", apt: "libopenjp2-7-dev"),
    .executableTarget(
      name: "gantry-dicom", dependencies: ["COpenJPEG"], exclude: ["README.md"],
      cxxSettings: [.headerSearchPath("."), .unsafeFlags(["-std=c++17", "-Wall", "-O2", "-g0"])],
      linkerSettings: dicomLibraries.map { .linkedLibrary($0) } + [.unsafeFlags(["-static-stdlib"])]),
    .systemLibrary(name: "CHaru", path: "Sources/SystemLibraries/CHaru", providers: [.apt(["libhpdf-dev"])]),
    target(
      "Radiology/Filing",
      uses: [
        "CHaru", "Client", "Dates", "DocumentKit", "Gateway", "Items", "OS", "Records", "ServiceKit", "Streams",
        "Telemetry", "TimeZones",
        logging,
      ]),
    library("CXML", pkgConfig: "libxml-2.0", apt: "libxml2-dev"),
    target("Radiology/Markup", uses: ["CXML", "HL7"]),
    target(
      "Radiology/WebService",
      uses: [
        "Bytes", "Client", "Dates", "Delegation", "Digests", "DocumentKit", "Environment", "HTTPServer", "ItemFiles",
        "Items", "OS", "ObjectStores", "ServiceKit", "Settings", "Streams", "TLS", "Telemetry", hummingbird, logging,
        nioCore, nioPosix,
      ]),
    target(
      "Radiology/S3API",
      uses: [
        "Bytes", "CCrypto", "CXML", "CZlib", "Client", "Dates", "Delegation", "Digests", "DocumentKit", "DocumentStore",
        "Environment", "HTTPServer", "Items", "Markup", "OS", "ServiceKit", "Settings", "Streams", "Telemetry",
        "WebService",
        hummingbird, logging, nioCore, nioPosix,
      ]),
    target(
      "Radiology/DatastoreKit",
      uses: [
        "Bytes", "Digests", "DocumentKit", "Environment", "Items", "OS", "ObjectStores", "StoreSupport", "WebService",
      ]),
    target(
      "Radiology/ImageAPI",
      uses: [
        "Bytes", "Client", "Dates", "Delegation", "Digests", "DocumentKit", "Environment", "ImageKit",
        "DatastoreKit", "DocumentStore", "ImageStore", "StoreSupport",
        "ItemFiles", "Items", "OS", "ObjectStores", "Records", "ServiceKit", "Settings", "Streams", "TLS", "Telemetry",
        "TimeZones",
        "WebService", logging, nioCore, nioPosix,
      ]),
    target(
      "Radiology/FHIRDepartment",
      uses: [
        "Bytes", "Client", "Dates", "Digests", "DocumentKit", "Environment", "FHIRKit", "FHIRModel",
        "Encodings", "FHIRSearch", "FHIRStore", "ImageKit", "Markup", "ServiceKit",
        "HL7", "Items", "OS", "ObjectStores", "Records", "ReportCodes", "Settings", "StoreSupport", "Streams",
        "Tables", "Telemetry", logging,
      ]),
    target(
      "Radiology/FHIRAPI",
      uses: [
        "Bytes", "Client", "DatastoreKit", "Dates", "Delegation", "DocumentKit", "DocumentStore", "Environment",
        "FHIRDepartment", "FHIRKit", "FHIRModel", "FHIRSearch", "FHIRStore", "ItemFiles", "Items", "OS", "ObjectStores",
        "PostgreSQL",
        "ServiceKit", "StoreSupport", "Streams", "Telemetry", "TimeZones", "WebService", logging, nioCore, nioPosix,
      ]),
    .executableTarget(
      name: "gantry-radiology",
      dependencies: [
        "Bytes", "DocumentKit", "DocumentStore", "FHIRAPI", "FHIRDepartment", "FHIRKit", "Filing", "Gateway",
        "ImageAPI", "ImageKit", "Items", "Markup", "OS", "ReportCodes", "S3API", "ServiceKit", "Settings", "Streams",
        "System", argumentParser,
      ] + indirect,
      swiftSettings: settings + unoptimised, linkerSettings: staticRuntime),
    tests("MarkupTests", uses: ["Environment", "Markup", "ServiceKit"]),
  ]
  fuzzed += ["FHIRAPI", "ImageAPI", "PostgreSQL", "S3API", "TimeZones"]
  fuzzSettings = [.define("GANTRY_RADIOLOGY")]
}

// `Cluster/fuzz` builds the entry points of FuzzTests as a program, and instruments only our own code.
if Context.environment["GANTRY_FUZZ"] == "1" {
  let sanitizers: [String] = ["-sanitize=fuzzer,address"]
  let unreached = ["Coordinator", "History", "Node", "PostgreSQL", "Sink"]
  for target in package.targets where target.swiftSettings != nil && !unreached.contains(target.name) {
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
package.targets.last?.swiftSettings? += fuzzSettings

// `GANTRY_TEST_TARGETS="RaftTests StoreTests" swift test` compiles no other tests. `Cluster/test AREA` sets it.
if let wanted = Context.environment["GANTRY_TEST_TARGETS"]?.split(separator: " ").map(String.init) {
  package.targets.removeAll { $0.isTest && !wanted.contains($0.name) }
}
