/// <reference lib="dom" />

/**
 * The script that fills the slots of a page, and that of the switch "Show payloads". It has the same restrictions as the
 * function `client`.
 */
export function fillSlots(): void {
  const toggle = document.querySelector<HTMLInputElement>('#show-payloads')
  /** The latest answer of each source. After a refresh, it is shown until the next one arrives. */
  const answers = new Map<string, Element>()
  const requested = new WeakSet<Element>()
  const events = new EventTarget()

  events.addEventListener('show', () => {
    for (const answer of answers.values())
      for (const content of Array.from(answer.children)) {
        const name = CSS.escape(content.getAttribute('data-slot') ?? '')
        const slot = document.querySelector(`main [data-slot="${name}"]`)
        // Replacing equal content would end a selection of its text.
        if (slot !== null && slot.innerHTML !== content.innerHTML)
          slot.replaceChildren(...Array.from(content.cloneNode(true).childNodes))
      }
  })

  events.addEventListener('load', () => {
    events.dispatchEvent(new Event('show'))
    for (const source of Array.from(document.querySelectorAll<HTMLAnchorElement>('a[data-source]'))) {
      const kind = source.dataset['source'] ?? ''
      if (requested.has(source) || (kind === 'payloads' && toggle?.checked !== true)) continue
      requested.add(source)
      void fetch(source.href, { signal: AbortSignal.timeout(60_000), redirect: 'error' })
        .then((response) => response.text())
        .then((html) => {
          const answer = new DOMParser().parseFromString(html, 'text/html').querySelector('#slots')
          if (answer === null) throw new Error('not an answer of the console')
          answers.set(kind, answer)
          events.dispatchEvent(new Event('show'))
        })
        .catch(() => {
          const text = `The ${kind} could not be read. Reload the page to try again.`
          source.replaceWith(
            Object.assign(document.createElement('small'), { className: 'warning', textContent: text }),
          )
        })
    }
  })

  toggle?.addEventListener('change', () => {
    events.dispatchEvent(new Event('load'))
    try {
      localStorage.setItem('litebus.showPayloads', String(toggle.checked))
    } catch {
      // If the browser denies its storage, the choice lasts for this page.
    }
  })
  // A refresh replaces the element `main`.
  new MutationObserver(() => events.dispatchEvent(new Event('load'))).observe(document.body, {
    childList: true,
  })
  try {
    if (toggle !== null) toggle.checked = localStorage.getItem('litebus.showPayloads') === 'true'
  } catch {
    // The switch stays off.
  }
  events.dispatchEvent(new Event('load'))
}
