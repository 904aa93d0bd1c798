# The steps of `prepare --radiology`.

roles=(documents filing imaging fhir hl7)
folder=$out/radiology

# write_role ROLE
write_role() {
  local memory=1Gi options='' hosts=("${hosts[@]}")
  case $1 in
    imaging | fhir) memory=4Gi ;;
    hl7) options=', --create-table' ;;
  esac
  add_service_names "gantry-$1"
  fill "$here/radiology/workload.yaml" |
    sed "s/@ROLE@/$1/g; s/@MEMORY@/$memory/; s/@OPTIONS@/$options/" >"$folder/$1.yaml"
  [ "$1" = documents ] || sed -i '/{name: data,/d; /^  volumeClaimTemplates:/,$d' "$folder/$1.yaml"
  fill "$here/radiology/settings/$1.yaml" >"$folder/settings/$1.yaml"
  cp "$here/../policies/$1.json" "$folder/policies/"
  [ "$1" != filing ] || return 0
  # A member's certificate would let the service read from the nodes, where no policy applies.
  "$binary" certificates issue "$1" --edge "${hosts[@]/#/--host=}" --dir "$out/secrets"
  cp "$out/secrets/$1.pem" "$folder/secrets/"
}

write_radiology() {
  local role file
  mkdir -p -- "$folder"/{settings,policies}
  # Kustomize reads no file outside its folder.
  mkdir -m 700 -- "$folder/secrets"
  cp "$out"/secrets/{authority.pem,.gitignore} "$folder/secrets/"
  for role in "${roles[@]}"; do write_role "$role"; done
  echo "postgres: '$postgres'" >>"$folder/settings/fhir.yaml"
  for file in services kustomization; do fill "$here/radiology/$file.yaml" >"$folder/$file.yaml"; done
  "$binary" encryption new-key "$folder/secrets/documents.key"
  # HL7's senders have an authority of their own, so that their certificates mean nothing to the cluster.
  "$binary" certificates init --dir "$folder/secrets/senders"
  cp "$folder/secrets/senders/authority.pem" "$folder/secrets/senders.pem"
}

add_radiology() {
  [[ $postgres =~ ^postgres(ql)?://[^\'[:space:]]+$ ]] || misuse "--postgres takes a URL, such as postgresql://gantry@postgres/fhir."
  [[ ! $postgres =~ ://[^/@]*:[^/]*@|password= ]] || misuse "--postgres takes no password; put PGPASSWORD into the Secret gantry-fhir-env."
  [ -f "$out/secrets/authority.key" ] || stop "$out has no cluster with its authority's key; first run this without --radiology"
  [ ! -e "$folder" ] || stop "$folder exists, and may hold the key of your documents"
  write_radiology >/dev/null
  cat <<END
Keep $folder/secrets safe: without its documents.key nobody can read documents and images.
Give each service a user, as the administrator of the running cluster. Then start them:
  cd $(printf %q "$folder")
  for role in ${roles[*]}; do
    gantry users create gantry-\$role --endpoint https://127.0.0.1:8000 --policy policies/\$role.json --output secrets/\$role.credentials
  done
  kubectl apply -k .
END
}
