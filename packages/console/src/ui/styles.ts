/** The style sheet of all pages. */
export const styles = `
:root {
  color-scheme: light dark;
  --page: #f5f6f9; --card: #fff; --line: #e0e3eb; --text: #191d29; --muted: #5b6478;
  --info: #3d4fd0; --good: #0d7347; --warning: #8d5700; --bad: #bf2638;
}
@media (prefers-color-scheme: dark) {
  :root {
    --page: #0e1118; --card: #171b26; --line: #2b3142; --text: #e7eaf2; --muted: #9ba4b8;
    --info: #97a6ff; --good: #56d19a; --warning: #efb758; --bad: #ff8793;
  }
}
.info { --tone: var(--info) }
.good { --tone: var(--good) }
.warning { --tone: var(--warning) }
.bad { --tone: var(--bad) }

* { box-sizing: border-box; margin: 0 }
body { background: var(--page); color: var(--text); font: 14px/1.5 system-ui, sans-serif; overflow-wrap: anywhere }
h1 { font-size: 22px; letter-spacing: -.02em }
h2 { font-size: 15px }
a { color: var(--info); text-decoration: none }
a:hover, .notice a:not(.button) { text-decoration: underline }
:focus-visible { outline: 2px solid var(--info); outline-offset: 2px }
::placeholder { color: var(--muted) }
small { display: block; color: var(--muted); font-size: 12.5px; font-weight: 400 }
code, pre, mark { font-family: ui-monospace, Menlo, Consolas, monospace; font-size: .92em; unicode-bidi: isolate }
pre { padding: 14px; border-radius: 8px; background: var(--page); white-space: pre-wrap }
mark { margin: 0 1px; padding: 0 2px; border: 1px solid; border-radius: 4px; background: none; color: var(--warning); font-size: 10px }
time, th, .number, .badge, .button, button, nav a { white-space: nowrap }

header, main, #stale { padding-inline: max(16px, 50% - 600px) }
header { background: var(--card); border-bottom: 1px solid var(--line) }
main { display: grid; grid-template-columns: minmax(0, 1fr); gap: 16px; padding-block: 20px 40px }
#stale { position: sticky; top: 0; z-index: 1; border-radius: 0; border-inline: 0 }
.skip { position: absolute; top: -100px }
.skip:focus { top: 8px }
.bar { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 6px 20px; padding-top: 10px }
.brand { display: flex; align-items: center; gap: 9px; color: var(--muted) }
.brand strong { flex: none; color: var(--text); font-size: 17px }
.search { display: flex; gap: 6px; width: 470px; max-width: 100% }
.live { display: flex; align-items: center; gap: 6px; color: var(--muted); font-size: 12.5px; accent-color: var(--info) }
body:not(:has([data-refresh-ms])) .live { display: none }
nav { display: flex; flex-wrap: wrap; gap: 0 24px }
nav a { padding: 6px 0 9px; border-bottom: 2px solid transparent; color: var(--muted); font-weight: 500 }
nav a[aria-current] { border-color: var(--info); color: var(--text) }
.heading, .tools { display: flex; flex-wrap: wrap; align-items: baseline; gap: 6px 12px }
.tools { gap: 6px; margin-left: auto }
.tools:empty, .notice:empty { display: none }

.button, button, select, textarea, input:not([type=checkbox]) {
  display: inline-block; padding: 6px 12px; border: 1px solid var(--line); border-radius: 7px;
  background: var(--card); color: var(--text); font: inherit;
}
select, textarea, input:not([type=checkbox]) { width: 100%; min-width: 0; background: var(--page); text-overflow: ellipsis }
.button, button { cursor: pointer; font-weight: 500 }
.button:hover, button:hover, .button[aria-current] { border-color: var(--info); color: var(--info); text-decoration: none }
button.primary { justify-self: start; border-color: var(--info); background: var(--info); color: var(--card) }
button:disabled { opacity: .5; cursor: progress }
.action { display: grid; gap: 14px; max-width: 520px }
.action label { display: grid; gap: 4px; font-weight: 500 }
.action:has(textarea) { max-width: 860px }
.action textarea { font: 13px/1.5 ui-monospace, Menlo, Consolas, monospace; resize: vertical }
.action label input, .action textarea { border-color: var(--muted) }
summary { cursor: pointer }
details pre { max-height: 240px; overflow: auto }
small.bad, small.warning { color: var(--tone) }
.buttons { display: flex; flex-wrap: wrap; align-items: baseline; gap: 6px 10px }
.filters { display: grid; grid-template-columns: repeat(auto-fit, minmax(130px, 1fr)); align-items: end; gap: 8px }
.filters label { display: grid; gap: 2px; color: var(--muted) }
.filters label:has([name=state], [type=datetime-local]) { grid-column: span 2 }
details .filters { margin-top: 8px }
progress { width: 100%; accent-color: var(--info) }

.card, .notice { display: grid; grid-template-columns: minmax(0, 1fr); align-content: start; border-radius: 10px }
.card { gap: 14px; padding: 16px 20px; border: 1px solid var(--line); background: var(--card) }
.notice { gap: 6px; justify-items: start; padding: 12px 20px; border: 1px solid color-mix(in srgb, var(--tone) 35%, var(--card)) }
.notice, .badge, a.stat.bad { background: color-mix(in srgb, var(--tone) 9%, var(--card)) }
.notice.warning, .badge.warning { background: color-mix(in srgb, #fb2 13%, var(--card)) }
.badge { padding: 3px 9px; border-radius: 99px; color: var(--tone); font-size: 12px; font-weight: 600 }
.empty { padding: 28px 0; color: var(--muted); text-align: center }
.columns { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(290px, 100%), 1fr)); gap: 16px }
.stats { display: grid; grid-template-columns: repeat(auto-fit, minmax(125px, 1fr)); gap: 8px }
.stat { display: grid; padding: 8px 14px; border-radius: 8px; background: var(--page) }
.stat span { color: var(--muted); font-size: 12.5px }
.stat strong { color: var(--tone, inherit); font-size: 22px; font-variant-numeric: tabular-nums }
dl { display: grid; align-items: baseline; grid-template-columns: fit-content(40%) 1fr; gap: 8px 20px }
dd .search { width: auto; max-width: 320px }
dt { color: var(--muted) }
.timeline { padding: 0 0 0 5px; list-style: none }
.timeline li { position: relative; padding: 0 0 16px 20px; border-left: 2px solid var(--line) }
.timeline li:last-child { padding-bottom: 0; border-color: transparent }
.timeline li::before {
  content: ''; position: absolute; left: -11px; width: 10px; height: 10px;
  border: 5px solid var(--card); border-radius: 50%; background: var(--tone);
}

.trail { overflow-x: auto }
.trail ol { padding: 0; list-style: none }
.trail li { position: relative; padding-top: 8px }
.trail li li { margin-left: 14px; padding-left: 20px; border-left: 2px solid var(--muted) }
.trail li li:last-child { border-color: transparent }
.trail li li::before {
  content: ''; position: absolute; top: 0; left: -2px; width: 22px; height: 30px;
  border: solid var(--muted); border-width: 0 0 2px 2px;
}
.trail li li li li li li li li li li li li { margin-left: 0; padding-left: 0; border: 0 }
.trail li li li li li li li li li li li li::before { display: none }
.step { width: fit-content; min-width: 240px; max-width: 560px; padding: 8px 14px; border: 1px solid var(--line); border-radius: 8px; background: var(--page) }

table { width: 100%; border-collapse: collapse }
th { color: var(--muted); font-size: 12.5px; font-weight: 500; text-align: left }
th, td { padding: 8px 12px; vertical-align: baseline }
td { min-width: 90px; max-width: 380px; border-top: 1px solid var(--line) }
tr > :first-child { padding-left: 0 }
tr > :last-child { padding-right: 0 }
td:has(.button) { width: 1% }
.number { text-align: right; font-variant-numeric: tabular-nums }

.columns:has(figure) { gap: 16px 36px; margin-top: 6px }
figcaption { display: flex; flex-wrap: wrap; gap: 0 10px; margin-bottom: 6px; color: var(--muted); font-size: 12px }
figcaption strong { margin-right: auto; color: var(--text) }
figcaption span::before { content: '● '; color: var(--tone) }
svg { display: block; width: 100% }
svg line { stroke: var(--line) }
svg text { fill: var(--muted); font-size: 10px }
svg .line { fill: none; stroke: var(--tone); stroke-width: 1.6 }
svg .area { fill: var(--tone); opacity: .12 }
svg rect { fill: var(--muted); opacity: 0 }
svg rect:hover { opacity: .25 }

.steps { padding: 0; list-style: none }
.steps li { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); align-items: center; gap: 4px 20px; padding: 6px 0 }
.steps li + li:not(.child) { border-top: 1px solid var(--line) }
.steps .child { padding: 2px 0 }
.steps .child .buttons { padding-left: 18px }
.steps .notice { grid-column: 1 / -1; padding: 6px 12px }
.steps .buttons a { font-size: 12.5px }
.scale { display: flex; justify-content: space-between }
.track { background: var(--page) }
svg.track rect { fill: var(--tone); opacity: 1; rx: 2px }

@media (max-width: 860px) {
  .steps li { grid-template-columns: minmax(0, 1fr) }
  header .search { order: 1; width: 100% }
  header .bar + .bar { flex-wrap: nowrap; gap: 12px; padding-top: 6px }
  nav, header .buttons { flex-wrap: nowrap; column-gap: 16px; overflow-x: auto }
  header .buttons { column-gap: 6px }
  nav a[aria-current], header .button[aria-current] { scroll-initial-target: nearest }
  .live { flex: none }
  .trail li li { margin-left: 2px; padding-left: 6px }
  .trail li li::before { width: 8px }
  .step { min-width: 0 }
  .card, .notice { padding-inline: 14px }
  input:not([type=checkbox]) { font-size: 16px }
  thead, td:has(> :empty) { display: none }
  tr { display: block; padding: 10px 0 }
  tr + tr { border-top: 1px solid var(--line) }
  td, td.number, td:has(.button) {
    display: grid; grid-template-columns: 96px 1fr; align-items: baseline; gap: 8px;
    width: auto; max-width: none; padding: 3px 0; border: 0; text-align: left; white-space: normal;
  }
  td::before { content: attr(data-label); color: var(--muted); font-size: 12.5px }
}
` as string
