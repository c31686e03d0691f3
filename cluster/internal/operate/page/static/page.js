// The member renders everything. This script says how long ago things were, and whether the page is still live.
const silence = 7000; // ms without a pulse, after which the connection counts as lost; the member sends one every 2 s
const live = document.getElementById("live"), connection = document.getElementById("connection");
let heard = performance.now(), ahead = 0; // ahead: the member's clock, of the browser's

function show(lost) {
  const text = lost ? "Connection lost: what you see may be out of date. Trying again…" : "live";
  if (connection.textContent !== text) connection.textContent = text; // a screen reader speaks each change
  connection.className = lost ? "banner bad" : "state good";
  live.classList.toggle("stale", lost);
}

function ages() {
  for (const time of document.querySelectorAll("time")) {
    const seconds = (Date.now() + ahead - Date.parse(time.dateTime)) / 1000, size = Math.abs(seconds);
    const [step, unit] = [[86400, "d"], [3600, "h"], [60, "min"]].find(([step]) => size >= 2 * step) ?? [1, "s"];
    const span = `${Math.floor(size / step)} ${unit}`;
    time.dataset.age = seconds > -1 ? `${span} ago` : `in ${span}`;
  }
}

if (live) {
  live.addEventListener("pulse", (event) => {
    heard = performance.now();
    ahead = event.detail.data - Date.now();
    show(false);
    ages();
  });
  live.addEventListener("htmx:sse:error", (event) => event.detail.status === 403 ? location.reload() : show(true)); // the member says why
  let stream;
  live.addEventListener("htmx:sse:after:connection", (event) => stream = event.detail.connection);
  setInterval(() => {
    if (document.hidden) return; // htmx closes the stream of a hidden tab
    ages();
    if (performance.now() - heard < silence) return;
    show(true);
    heard = performance.now();
    stream?.reader?.cancel(); // a silent connection may never end by itself
    htmx.trigger(live, "retry"); // htmx does not repeat a first attempt that has failed
  }, 1000);
}
ages();
