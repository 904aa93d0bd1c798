storage_source "file" {
  path = "files"
}

storage_destination "dynamodb" {
  table = "vault"
}
