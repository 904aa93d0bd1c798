# The document bucket of a radiology information system, in `gantry documents`.

terraform {
  required_version = ">= 1.5"
  required_providers {
    aws = {
      source  = "hashicorp/aws"
      version = ">= 5.0, < 6.0"
    }
  }
}

variable "endpoint" {
  description = "The S3 address that `gantry cluster up` prints."
  default     = "http://127.0.0.1:9000"

  validation {
    condition     = can(regex("^https?://[^/]+", var.endpoint))
    error_message = "The endpoint is a URL such as http://127.0.0.1:9000."
  }
}

variable "region" { default = "us-east-1" }
variable "environment" { default = "dev" }
variable "access_key" { default = "local" }

variable "secret_key" {
  default   = "local"
  sensitive = true
}

provider "aws" {
  region                      = var.region
  access_key                  = var.access_key
  secret_key                  = var.secret_key
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true
  skip_region_validation      = true

  endpoints {
    s3 = var.endpoint
  }
}

resource "aws_s3_bucket" "ris_documents" {
  bucket = "ris-documents-${var.environment}-${var.region}"
  tags = {
    Environment = var.environment
    Application = "RIS"
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "ris_documents_lifecycle" {
  bucket = aws_s3_bucket.ris_documents.id

  rule {
    id     = "intelligent-tiering"
    status = "Enabled"
    transition {
      days          = 30
      storage_class = "INTELLIGENT_TIERING"
    }
    transition {
      days          = 90
      storage_class = "GLACIER_IR"
    }
    transition {
      days          = 365
      storage_class = "DEEP_ARCHIVE"
    }
  }

  rule {
    id     = "expire-temp-uploads"
    status = "Enabled"
    filter {
      prefix = "temp/"
    }
    expiration {
      days = 7
    }
  }
}
