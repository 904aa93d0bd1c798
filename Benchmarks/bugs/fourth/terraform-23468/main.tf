terraform {
  backend "s3" {
    bucket                      = "states"
    key                         = "terraform.tfstate"
    workspace_key_prefix        = "env"
    dynamodb_table              = "locks"
    max_retries                 = 1
    force_path_style            = true
    skip_credentials_validation = true
    skip_metadata_api_check     = true
    skip_region_validation      = true
    skip_requesting_account_id  = true
  }
}
