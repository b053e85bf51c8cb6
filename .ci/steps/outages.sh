# The applications in .ci/outages, each under the one fault that reveals its bug.

step_outages() {
    needs_release_build
    runs_linux_programs || { skip "outages: this machine cannot run Linux programs"; return; }
    local packages=(busybox-static musl-tools nginx-light redis-server) app symptom
    has_packages "${packages[@]}" || { skip "outages: the packages ${packages[*]} cannot be installed"; return; }
    local -x SIM=$sim WORK=$scratch/outages
    local sim=.ci/outages/run
    for app in .ci/outages/apps/*; do
        symptom=$(sed -n 's/^# The symptom: //p' "$app/fault.yaml")
        expect_sim 1 "${symptom:?}" "${app##*/}" row --fail-fast
        expect_sim 0 '^PASSED' "${app##*/}" fixed row
    done
}
