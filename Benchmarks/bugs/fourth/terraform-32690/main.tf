terraform {
  backend "s3" {
    bucket                      = "states"
    key                         = "terraform.tfstate"
    dynamodb_table              = "locks"
    max_retries                 = 2
    use_path_style              = true
    skip_credentials_validation = true
    skip_metadata_api_check     = true
    skip_region_validation      = true
    skip_requesting_account_id  = true
  }
}
