// @ts-check
"use strict";

// Switches between the three views.

const VIEWS = ["overview", "cluster", "sequence"];

class Views {
  /** @param {Page} page */
  constructor(page) {
    this.page = page;
    this.current = "";
    /** Built when it is first shown. @type {Overview | undefined} */
    this.overview = undefined;
    /** Built when it is first shown. @type {Cluster | undefined} */
    this.cluster = undefined;
    for (const name of VIEWS) byId("show-" + name).onclick = () => this.show(name);
  }

  /** An explanation refers to the sequence diagram. So does a short script, unless the overview draws its blocks or ring. */
  opening() {
    const { run, blocks, ring } = this.page;
    const hasPicture = blocks.blocks.size > 0 || ring.versions.length > 0;
    return run.explanation || (run.isShortScript && !hasPicture && !run.about.play) ? "sequence" : "overview";
  }

  /** @param {string} name */
  show(name) {
    const { page } = this;
    this.cluster?.pause();
    this.current = name;
    for (const view of VIEWS) byId("show-" + view).setAttribute("aria-pressed", String(view === name));
    byId("overview").hidden = name !== "overview";
    byId("cluster").hidden = name !== "cluster";
    byId("diagram").hidden = byId("tools").hidden = name !== "sequence";
    byId("panel").hidden = name !== "sequence" && !page.run.about.play;
    if (name === "overview") this.overview ??= new Overview(byId("overview"), page);
    if (name === "cluster") this.cluster ??= new Cluster(byId("cluster"), page);
    if (name === "sequence") page.showSequence();
    this.refresh();
  }

  /** The overview or the cluster, if one of them is shown. */
  shown() {
    return { overview: this.overview, cluster: this.cluster }[this.current];
  }

  /** Updates the view after the current time has changed. */
  refresh() {
    this.shown()?.refresh();
    this.page.address.update();
  }
}
