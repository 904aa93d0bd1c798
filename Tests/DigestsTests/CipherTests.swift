import Bytes
import Ciphers
import Environment
import Testing

@testable import KeyRings

@Suite struct CipherTests {
  private struct Zeros: RandomNumberGenerator {
    func next() -> UInt64 { 0 }
  }

  private let key: [UInt8] = [UInt8](repeating: 0, count: 32)

  /// Key, nonce and one block of zeros: the known answer of AES-256-GCM.
  @Test func itIsTheStandardCipher() {
    var zeros: Zeros = Zeros()
    let sealed: [UInt8] = AES256GCM(key: key, random: &zeros).sealed(Array(key[..<16]), context: [])
    #expect(Array(sealed[..<16]).hexadecimal == "cea7403d4d606b6e074ec5d3baf39d18")
    #expect(Array(sealed[28...]).hexadecimal == "d0d1c8a799996bf0265b98b5d48ab919")
  }

  @Test(arguments: [0, 1, 100]) func onlyTheSameKeyBytesAndContextOpen(count: Int) {
    let (cipher, plain): (AES256GCM, [UInt8]) = (AES256GCM(key: key), SecureRandom.bytes(count))
    let sealed: [UInt8] = cipher.sealed(plain, context: [1])
    #expect(AES256GCM(key: key).opened(sealed, context: [1]) == plain)
    #expect(cipher.opened(sealed, context: [2]) == nil)
    #expect(AES256GCM(key: SecureRandom.bytes(32)).opened(sealed, context: [1]) == nil)
    for place: Int in sealed.indices {
      var changed: [UInt8] = sealed
      changed[place] ^= 1
      #expect(cipher.opened(changed, context: [1]) == nil)
      #expect(cipher.opened(Array(sealed[..<place]), context: [1]) == nil)
    }
  }

  @Test func noncesDifferWithinAndBetweenStarts() {
    var nonces: Set<[UInt8]> = []
    for _ in 0..<50 {
      let cipher: AES256GCM = AES256GCM(key: key)
      for _ in 0..<50 { nonces.insert(Array(cipher.sealed([], context: [])[..<12])) }
    }
    #expect(nonces.count == 2_500)
  }

  @Test(arguments: [("sleep 600", 50, "did not end"), ("yes", 60_000, "too much"), ("exit 3", 60_000, "status 3")])
  func aKeyCommandIsBounded(line: String, timeoutMs: Int, words: String) {
    let error: KeyRingError? = #expect(throws: KeyRingError.self) {
      try KeyCommand.output(of: line, bytesMax: 100, timeoutMs: timeoutMs)
    }
    #expect(error?.description.contains(words) == true)
  }
}
