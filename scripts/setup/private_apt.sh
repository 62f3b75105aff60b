# apt for other releases and architectures of Debian, apart from the system's; sourced.
# shellcheck shell=bash

# Prints the release of Debian that apt uses, and the address of its mirror. apt must have its lists.
debian_mirror() {
    # shellcheck disable=SC2016  # apt's variables, not the shell's
    apt-get indextargets --format '$(LABEL)|$(CODENAME)|$(REPO_URI)' 'Created-By: Packages' |
        awk -F '|' '$1 == "Debian" && $2 !~ /-/ && !found {print $2, $3; found = 1} END {exit !found}' ||
        { echo "apt knows no mirror of Debian" >&2 && return 1; }
}

# debian_source ADDRESS RELEASE [deb|deb-src]: prints the text of a .sources file.
debian_source() {
    printf 'Types: %s\nURIs: %s\nSuites: %s\nComponents: main\nSigned-By: %s\n' "${3:-deb}" "$1" "$2" \
        /usr/share/keyrings/debian-archive-keyring.gpg
}

# private_apt FOLDER RELEASE [deb|deb-src] [ARCHITECTURE]: from now on, apt keeps its lists and its cache in the folder,
# and takes nothing for installed. It uses the mirror of this machine. Call `apt-get update` next.
private_apt() {
    local apt=$1 mirror
    mkdir -p "$apt"/{etc/apt.conf.d,etc/preferences.d,lists/partial,cache/archives/partial}
    touch "$apt/status"
    mirror=$(debian_mirror) || return 1
    debian_source "${mirror#* }" "$2" "${3:-deb}" >"$apt/next.sources"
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
