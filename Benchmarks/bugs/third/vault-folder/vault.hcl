disable_mlock = true
# Each case begins on new tables, while the server keeps running.
disable_cache = true

storage "dynamodb" {
  table = "vault"
}

listener "tcp" {
  address     = "127.0.0.1:8200"
  tls_disable = true
}
