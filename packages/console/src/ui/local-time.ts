/// <reference lib="dom" />

/**
 * The script of the switch "Local time". The server renders UTC, and this rewrites those times in the zone of the browser.
 * Payloads and form fields stay as they are. It has the same restrictions as the function `client`.
 */
export function localTime(): void {
  const toggle = document.querySelector<HTMLInputElement>('#local-time')
  if (toggle === null) return
  const originals = new WeakMap<Node, string>()
  const format = new Intl.DateTimeFormat('en-US', {
    year: 'numeric',
    month: 'short',
    day: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    hourCycle: 'h23',
    timeZoneName: 'short',
  })

  toggle.addEventListener('render', () => {
    const main = document.querySelector('main')
    if (main === null) return
    const nodes: Node[] = Array.from(main.querySelectorAll('time[title]')).flatMap(
      (time) => time.getAttributeNode('title') ?? [],
    )
    const walker = document.createTreeWalker(main, NodeFilter.SHOW_TEXT)
    while (walker.nextNode())
      if (!walker.currentNode.parentElement?.closest('pre, code, textarea')) nodes.push(walker.currentNode)
    for (const node of nodes) {
      const original = originals.get(node) ?? node.nodeValue ?? ''
      // A time without its full date has that in `data-at`.
      const at = node.parentElement?.getAttribute('data-at')
      const pattern = at
        ? /(\d+ \w{3} )?\d\d:\d\d(:\d\d)?( UTC)?/u
        : /\b(\d{1,2} \w{3} )\d{4}, \d\d:\d\d(:\d\d)( UTC)/gu
      const text = !toggle.checked
        ? original
        : original.replace(pattern, (match, day?: string, seconds?: string, zone?: string) => {
            const time = new Date(at ?? match)
            if (Number.isNaN(time.getTime())) return match
            const part = Object.fromEntries(format.formatToParts(time).map((one) => [one.type, one.value]))
            return [
              day && [part['day'], part['month']].join(' '),
              !at && `${String(part['year'])},`,
              [part['hour'], part['minute'], seconds && part['second']].filter(Boolean).join(':'),
              zone && part['timeZoneName'],
            ]
              .filter(Boolean)
              .join(' ')
          })
      if (text === node.nodeValue) continue
      originals.set(node, original)
      node.nodeValue = text
    }
  })

  toggle.addEventListener('change', () => {
    toggle.dispatchEvent(new Event('render'))
    try {
      localStorage.setItem('litebus.localTime', String(toggle.checked))
    } catch {
      // If the browser denies its storage, the choice lasts for this page.
    }
  })
  // A refresh replaces the element `main`.
  new MutationObserver(() => toggle.dispatchEvent(new Event('render'))).observe(document.body, {
    childList: true,
  })
  try {
    toggle.checked = localStorage.getItem('litebus.localTime') === 'true'
  } catch {
    toggle.checked = false
  }
  toggle.dispatchEvent(new Event('render'))
}
