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

body { padding-left: 208px }
header {
  position: fixed; inset: 0 auto 0 0; display: flex; flex-direction: column; gap: 14px; width: 208px; padding: 16px 14px;
  overflow-y: auto; border-right: 1px solid var(--line); background: var(--card);
}
main, #stale { padding-inline: max(24px, 50% - 720px) }
main { container-type: inline-size; display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px; padding-block: 16px 40px }
#stale { position: sticky; top: 0; z-index: 3; border-radius: 0; border-inline: 0 }
.skip { position: fixed; top: -100px; left: 8px; z-index: 4 }
.skip:focus { top: 8px }
.brand { display: flex; align-items: center; gap: 10px; padding-left: 4px; line-height: 1.25 }
.brand:hover, nav a:hover, .chip:hover { text-decoration: none }
.brand strong { color: var(--text); font-size: 16px }
header .buttons { gap: 4px }
header .button { max-width: 100%; padding: 2px 8px; overflow: hidden; font-size: 12.5px; text-overflow: ellipsis }
nav { display: flex; flex-direction: column; gap: 12px }
nav small { padding: 0 10px 2px; font-size: 11px; font-weight: 600; letter-spacing: .06em; text-transform: uppercase }
nav a { display: block; padding: 4px 10px; border-radius: 7px; color: var(--text) }
nav a:hover { background: var(--page) }
nav a[aria-current], .tabs .button[aria-current], .chip, .rows tr:has(td :checked) { background: color-mix(in srgb, var(--info) 10%, var(--card)) }
nav a[aria-current] { color: var(--info); font-weight: 600 }
.session { display: grid; gap: 4px; margin-top: auto; padding-inline: 10px }
.search { display: flex; gap: 6px; max-width: 320px }
.live, .zone { display: flex; align-items: center; gap: 6px; color: var(--muted); font-size: 12.5px }
body:not(:has(#show-payloads:checked)) :is(.payload, th:has(.payload), .rows td[data-label=Payload]) { display: none !important }
body:has(#local-time:checked) .utc { display: none }
body:not(:has([data-refresh-ms])) .live { display: none }
input { accent-color: var(--info) }
.heading, .tools { display: flex; flex-wrap: wrap; align-items: center; gap: 6px 12px }
.tools { gap: 6px; margin-left: auto }
.heading > .badge { font-size: 13px }
.notice .error { max-height: 240px; overflow: auto; white-space: pre-wrap }
.tools:empty, .notice:empty { display: none }

.button, button, select, textarea, input:not([type=checkbox]) {
  display: inline-block; padding: 5px 11px; border: 1px solid var(--line); border-radius: 7px;
  background: var(--card); color: var(--text); font: inherit;
}
select, textarea, input:not([type=checkbox]) { width: 100%; min-width: 0; background: var(--page); text-overflow: ellipsis }
.button, button { cursor: pointer; font-weight: 500 }
.button:hover, button:hover, .button[aria-current] { border-color: var(--info); color: var(--info); text-decoration: none }
button.primary { justify-self: start; white-space: normal; border-color: var(--info); background: var(--info); color: var(--card) }
.button.danger, button.danger { border-color: color-mix(in srgb, var(--bad) 45%, var(--card)); color: var(--bad) }
.button.danger:hover, button.danger:hover, button.primary.danger { border-color: var(--bad); background: var(--bad); color: var(--card) }
button:disabled { opacity: .5; cursor: progress }
.action { display: grid; gap: 14px; max-width: 520px }
.action label { display: grid; gap: 4px; font-weight: 500 }
.action .fields { display: grid; grid-template-columns: 1fr 1fr; gap: inherit }
.action:has(textarea) { max-width: 860px }
.action:has(.payload-field) { max-width: none }
.action:has(.payload-field) .fields { grid-template-columns: repeat(auto-fit, minmax(min(150px, 100%), 1fr)) }
.payload-field { display: flex; flex-wrap: wrap; align-items: start; gap: inherit }
.payload-field label { flex: 2 1 380px }
.examples { display: grid; flex: 1 1 240px; gap: 4px; color: var(--muted) }
.examples pre { max-height: 207px; overflow: auto; color: var(--text) }
.action [role=alert] { white-space: pre-wrap }
.action label.choice { display: flex; align-items: center; gap: 6px }
.action textarea { font: 13px/1.5 ui-monospace, Menlo, Consolas, monospace; resize: vertical }
.action label input, .action .fields select, .action textarea { border-color: var(--muted) }
summary { cursor: pointer }
.output { display: flex; flex-direction: column-reverse; max-height: 420px; overflow: auto }
details pre { max-height: 240px; overflow: auto }
small.bad, small.warning { color: var(--tone) }
.buttons { display: flex; flex-wrap: wrap; align-items: baseline; gap: 6px 10px }
.filters { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(210px, 100%), 1fr)); align-items: end; gap: 10px 12px }
.filters label { display: grid; gap: 2px; color: var(--muted) }
.filter-bar { position: relative; display: flex; flex-wrap: wrap; align-items: center; gap: 6px }
.filter-bar > input[type=search] { flex: 0 1 320px; width: 0 }
main > .filter-bar > input[type=search] { background: var(--card) }
.filter-bar summary::after { content: ' ▾' / ''; color: var(--muted) }
.filter-bar [open] summary { border-color: var(--info) }
.filter-bar .filters {
  position: absolute; inset: calc(100% + 6px) 0 auto; z-index: 2; padding: 16px; grid-template-columns: repeat(auto-fill, minmax(min(210px, 100%), 1fr));
  border: 1px solid var(--line); border-radius: 10px; background: var(--card); box-shadow: 0 12px 32px #0003;
}
.chip { display: flex; gap: 7px; max-width: min(100%, 320px); padding: 3px 10px; border-radius: 99px; font-size: 12.5px }
.chip span, .rows td > div { overflow: hidden; text-overflow: ellipsis; white-space: nowrap }
.rows td[data-label=stepId] > div { max-width: none }
.chip::after { content: '×' / 'Remove' }
.views { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: 4px 16px }
.tabs { display: flex; flex-wrap: wrap; align-items: center; gap: 2px; font-size: 13px }
.tabs:has(.count) { flex: 1 1 900px }
.tabs .count { color: var(--text); font-size: 12px; font-variant-numeric: tabular-nums; font-weight: 600 }
.tabs small { margin-right: 4px }
.tabs .button { padding: 2px 8px; border-color: transparent; color: var(--muted) }
.tabs .button:hover, .tabs .button[aria-current] { color: var(--info) }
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
td .button { padding: 2px 9px; font-size: 13px }
td .buttons { gap: 4px 6px }
.rows .buttons, [data-label=Action]:nth-child(-n + 6) .buttons { flex-wrap: nowrap }
@media (min-width: 861px) { .rows td[data-label=Action] .buttons { flex-wrap: wrap; width: max-content; max-width: 21cqi; padding-block: 3px } }

.list { gap: 10px; padding-block: 12px }
.id { color: var(--muted); white-space: nowrap }
.rows { overflow-x: auto; font-size: 13px }
.rows th, .rows td { min-width: 0; max-width: none; height: 28px; padding: 0 7px; vertical-align: middle }
.rows td > div { max-width: 190px; margin: -3px; padding: 3px }
.rows td > div:has(.id) { max-width: 250px }
.rows td > div:has(.id) a { font-weight: 600 }
.rows td.wide { width: 100%; min-width: 130px; max-width: 0; color: var(--muted) }
.rows .wide > div, .rows td > div:has(.button) { max-width: none }
.rows td[data-label=Payload] { width: 40%; min-width: 180px; max-width: 0 }
.rows td[data-label=Payload] > div { max-width: none }
@media (min-width: 861px) {
  body:has(#show-payloads:checked) .rows:has([data-label=Payload]) {
    --share: 12cqi;
    &:has(th:nth-child(8)) { --share: 10cqi }
    &:has(th:nth-child(9)) { --share: 7.5cqi }
    &:has(th:nth-child(11)) { --share: 5cqi }
    td:is([data-label=Step], [data-label=Group], [data-label=Tenant], [data-label=Partition], [data-label$=ey]) > div { max-width: var(--share) }
    td > div:has(.id) { max-width: calc(var(--share) + 11cqi) }
    td[data-label=Payload] { min-width: 14cqi }
    td.wide { min-width: 9cqi }
  }
}
.rows [data-label=Payload] code, .rows .wide code { color: var(--text) }
.rows small { display: inline; margin-left: 6px }
.rows .button { padding: 1px 6px; font-size: 12px }
.rows tr > :first-child { padding-left: 3px }
.rows tr > :last-child { padding-right: 3px }
.selectable { counter-reset: selected }
.rows .stalled, .rows .stalled code { color: var(--bad) }
.rows .badge { padding-block: 1px }
.rows time { color: var(--muted) }
.rows :focus-visible { outline-offset: 0 }
.rows tbody tr:hover { background: var(--page) }
.selectable tr > :first-child { width: 1%; padding-right: 2px }
.rows input { display: block; width: 15px; height: 15px }
.rows td :checked { counter-increment: selected }
.rows a, .rows input { scroll-margin-bottom: 80px }
.selected {
  position: sticky; bottom: 16px; display: none; flex-wrap: wrap; align-items: center; gap: 6px; width: fit-content; margin: 10px auto 0;
  padding: 8px 10px 8px 16px; border: 1px solid var(--info); border-radius: 12px; background: var(--card); box-shadow: 0 8px 28px #0004;
}
.rows:has(td :checked) + .selected { display: flex }
.selected strong { margin-right: 8px }
.selected strong::before { content: counter(selected) ' ' }

.workflow { gap: 6px }
.workflow table { table-layout: fixed }
.workflow :is(th, td) { padding-block: 6px; vertical-align: middle }
.workflow :is(th, td):nth-child(n + 3) { width: 104px; text-align: right }

.plan-page { display: grid; grid-template-columns: minmax(0, 1fr) auto; align-items: start; gap: 14px }
.plan-page > div { display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px }
.plan-page > .card { position: sticky; top: 16px; width: 300px }
.plan-page > .card:has(textarea) { width: 440px }
.card:has(.primary.danger) { border-color: var(--bad) }
.plan th { width: 28%; border-top: 1px solid var(--line); font-size: inherit; font-weight: 400; white-space: normal }
.filter { padding: 1px 8px; border-radius: 6px; background: var(--page); font-size: 13px }
.plan td { max-width: none }
.plan td:has(.button) { width: auto }
.plan td p + p { margin-top: 6px }
.plan .warning th { color: var(--warning); font-weight: 600 }

.columns:has(figure) { gap: 16px 36px; margin-top: 6px }
figure { display: grid; align-content: space-between }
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
.with-values li { grid-template-columns: minmax(0, 4fr) minmax(0, 3fr) minmax(0, 4fr) }
.steps .name { position: relative; padding-left: 18px }
.steps .name::before { content: ''; position: absolute; top: 7px; left: 0; width: 8px; height: 8px; border-radius: 50%; background: var(--tone) }
.steps .name .buttons { row-gap: 0 }
a.value { width: fit-content; padding: 3px 8px; border-radius: 6px; background: var(--page); color: var(--text); font-size: 13px }
.steps .notice { grid-column: 1 / -1; padding: 6px 12px }
.steps .buttons a { font-size: 12.5px }
.scale { display: flex; justify-content: space-between }
.track { background: var(--page) }
svg.track rect { fill: var(--tone); opacity: 1; rx: 2px }

@media (max-width: 1060px) {
  body { padding-left: 0 }
  header { position: static; flex-flow: row wrap; align-items: center; gap: 8px 12px; width: auto; padding: 10px 16px 6px; border-right: 0; border-bottom: 1px solid var(--line) }
  header form { flex: 1 1 160px }
  .brand { padding-left: 0 }
  nav, header .buttons { flex-flow: row nowrap; width: 100%; overflow-x: auto }
  nav { gap: 6px; padding: 2px }
  nav div { display: flex }
  nav div + div { padding-left: 6px; border-left: 1px solid var(--line) }
  nav small { display: none }
  nav a { outline-offset: -2px }
  nav a[aria-current], header .button[aria-current] { scroll-initial-target: nearest }
  header .button { flex: none }
  .session { display: flex; flex-wrap: wrap; gap: 4px 12px; justify-content: space-between; width: 100%; padding: 0 }
  main, #stale { padding-inline: 16px }
}
@media (max-width: 860px) {
  .steps li, .plan-page { grid-template-columns: minmax(0, 1fr) }
  small.value { display: none }
  .plan-page > .card, .plan-page > .card:has(textarea) { position: static; width: auto }
  nav a { padding-block: 12px }
  .heading .tools { margin-left: 0 }
  .filter-bar > input[type=search] { flex: 1 1 140px }
  .tabs { flex-wrap: nowrap; overflow-x: auto; white-space: nowrap }
  .tabs .button { outline-offset: -2px }
  .tabs [aria-current] { scroll-initial-target: nearest }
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
  .rows tr, .workflow tr { position: relative; display: flex; flex-wrap: wrap; align-items: center; gap: 2px 10px; padding: 8px 0 }
  .rows table, .rows tbody { display: block }
  [data-label=Action]:nth-child(n) .buttons { flex-wrap: wrap }
  .selectable tr { padding-left: 30px }
  .rows td:nth-child(n), .workflow td:nth-child(n) { display: block; width: auto; min-width: 0; height: auto; padding: 0 }
  .rows td:has(> div:empty), .workflow td:nth-child(n):has(> div:empty), .rows td::before, .workflow td:nth-child(-n + 2)::before { display: none }
  .selectable tr > :first-child { position: absolute; top: 9px; left: 0; width: auto }
  .rows tr > td:nth-child(n):not([data-label=Select]) { padding: 0 }
  .rows :is(.number, [data-label=Waiting], [data-label='Dead letters']):nth-child(n) { display: flex; gap: 4px }
  .rows :is(.number, [data-label=Waiting], [data-label='Dead letters'])::before { display: inline }
  .rows input { width: 18px; height: 18px }
  .rows [data-label=Message] { flex: 1 0 60% }
  .rows td > div:has(.id) { max-width: 200px }
  .rows td.wide, .rows td[data-label=Payload], .rows td:has(.button) { order: 1; flex: 0 0 100%; max-width: 100% }
  .workflow td:nth-child(-n + 2) { width: 100%; margin-bottom: 4px }
  .workflow td:nth-child(n + 3) { display: flex; gap: 4px }
  .plan th, .plan td, .plan td:has(.button) { display: block; width: auto; padding: 0; border: 0 }
}
` as string
