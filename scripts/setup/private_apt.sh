# apt for other releases and architectures of Debian, apart from the system's; sourced.
# shellcheck shell=bash

# private_apt FOLDER RELEASE [deb|deb-src] [ARCHITECTURE]: from now on, apt keeps its lists and its cache in the folder,
# and takes nothing for installed. It uses the mirror of this machine. Call `apt-get update` next.
private_apt() {
    local apt=$1 uri
    mkdir -p "$apt"/{etc/apt.conf.d,etc/preferences.d,lists/partial,cache/archives/partial}
    touch "$apt/status"
    # shellcheck disable=SC2016  # apt's variables, not the shell's
    uri=$(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' 'Created-By: Packages' |
        awk '$1 ~ /^(bookworm|stable|oldstable)$/ {print $2; exit}')
    [[ -n $uri ]] || { echo "apt knows no mirror of bookworm" >&2 && return 1; }
    printf 'Types: %s\nURIs: %s\nSuites: %s\nComponents: main\nSigned-By: %s\n' "${3:-deb}" "$uri" "$2" \
        /usr/share/keyrings/debian-archive-keyring.gpg >"$apt/next.sources"
    cat >"$apt/apt.conf" <<END
Dir::Etc "$apt/etc";
Dir::Etc::sourcelist "$apt/next.sources";
Dir::Etc::sourceparts "/dev/null";
Dir::State "$apt";
Dir::State::status "$apt/status";
Dir::Cache "$apt/cache";
APT::Sandbox::User "$(id -un)";
APT::Architecture "${4:-$(dpkg --print-architecture)}";
Acquire::Check-Valid-Until "false";
Acquire::Languages "none";
Acquire::Retries "1";
Acquire::http::Timeout "20";
END
    export APT_CONFIG=$apt/apt.conf
}
