/// <reference lib="dom" />

/**
 * The script of the pages: it refreshes them, selects all rows of a list, and submits forms.
 *
 * The browser receives the source text of this function, so it cannot use anything from this module. It also has no
 * named inner functions, `async` or object spread, for which an application's bundler may insert helper calls.
 */
export function client(): void {
  const stale = document.querySelector('#stale')
  const live = document.querySelector<HTMLInputElement>('#live')
  if (stale === null || live === null) return
  let refreshedAt = Date.now()

  setInterval(() => {
    const main = document.querySelector('main')
    const isDue = Date.now() - refreshedAt >= Number(main?.dataset['refreshMs'])
    if (main === null || !isDue || !live.checked || document.hidden) return
    refreshedAt = Infinity
    void fetch(location.href, { signal: AbortSignal.timeout(30_000), redirect: 'error' })
      .then((response) => response.text())
      .then((html) => {
        const page = new DOMParser().parseFromString(html, 'text/html')
        const next = page.querySelector('#stale + main')
        if (next === null) throw new Error('not a page of the console')
        stale.textContent = ''
        const isInUse =
          main.querySelector(
            'input:focus, select:focus, summary:focus, :active, button:disabled, details[open], tbody input:checked',
          ) !== null
        if (isInUse || getSelection()?.isCollapsed === false) return
        const focused = main.querySelector(':focus')
        const selector = focused?.matches('a')
          ? `a[href="${CSS.escape(focused.getAttribute('href') ?? '')}"]`
          : 'button'
        const position = Array.from(main.querySelectorAll(selector)).findIndex((one) => one === focused)
        const alert = main.querySelector('[role=alert]')
        if (alert !== null) next.querySelector('[role=alert]')?.replaceWith(alert)
        // A box of output that is scrolled away from its end keeps its text, which a newer end would shift.
        const read = Array.from(main.querySelectorAll<HTMLElement>('.output'))
          .map((box) => ({ box, top: box.scrollTop }))
          .filter(({ top }) => top < -1)
        main.replaceWith(next)
        for (const { box, top } of read) {
          next
            .querySelector(`.output[data-step="${CSS.escape(box.dataset['step'] ?? '')}"]`)
            ?.replaceWith(box)
          box.scrollTop = top
        }
        document.title = page.title
        next.querySelectorAll<HTMLElement>(selector)[position]?.focus({ preventScroll: true })
      })
      .catch(() => {
        stale.textContent = 'This page is out of date: the console is unreachable, or you are signed out.'
      })
      .finally(() => {
        refreshedAt = Date.now()
      })
  }, 250)

  document.addEventListener('change', (event) => {
    const changed = event.target as HTMLInputElement
    const all = changed.form?.querySelector<HTMLInputElement>('thead input')
    if (!all) return
    const rows = Array.from(changed.form?.querySelectorAll<HTMLInputElement>('tbody input') ?? [])
    if (changed === all) for (const row of rows) row.checked = all.checked
    all.checked = rows.every((row) => row.checked)
    all.indeterminate = !all.checked && rows.some((row) => row.checked)
  })

  // A field of a plan that was changed, but not applied, would make its user confirm something else than they see.
  document.addEventListener('input', (event) => {
    if ((event.target as Element).closest('main form:not([method=post])') === null) return
    const form = document.querySelector('.plan-page form[method=post]')
    form?.querySelector('button')?.setAttribute('disabled', '')
    form
      ?.querySelector('[role=alert]')
      ?.replaceChildren('You have changed a field. Apply it to see the new plan.')
  })

  // A page that the browser has kept for Back still has what was typed before it was left.
  addEventListener('pageshow', (event) => {
    if (event.persisted) document.querySelector<HTMLFormElement>('form.filter-bar')?.reset()
  })

  // Forms are sent as JSON, since Fastify refuses URL-encoded bodies by default.
  document.addEventListener('submit', (event) => {
    const form = event.target as HTMLFormElement
    // Enter in a checkbox submits its form, even if no row is selected.
    if (form.matches('.selectable:not(:has(tbody :checked))')) event.preventDefault()
    const button = form.querySelector('button')
    const alert = form.querySelector('[role=alert]')
    if (form.method !== 'post' || button === null || alert === null) return
    event.preventDefault()
    const body = JSON.stringify(Object.fromEntries(new FormData(form)))
    button.disabled = true
    alert.textContent = ''
    void fetch(form.action, {
      method: 'POST',
      headers: { accept: 'application/json', 'content-type': 'application/json' },
      body,
      redirect: 'error',
      signal: AbortSignal.timeout(60_000),
    })
      .then((response) =>
        response.text().then((text) => {
          if (response.ok) location.assign((JSON.parse(text) as { location: string }).location)
          else if (response.headers.get('content-type')?.startsWith('text/plain')) alert.textContent = text
          else
            alert.textContent = `The application or a proxy answered with status ${String(response.status)}.`
          const token = response.headers.get('litebus-as-typed')
          if (token === null) return
          const label = Object.assign(document.createElement('label'), { className: 'choice' })
          const choice = { type: 'checkbox', name: 'as-typed', value: token }
          label.append(Object.assign(document.createElement('input'), choice), 'Use it as typed')
          alert.append(label)
        }),
      )
      .catch(() => {
        alert.textContent = 'The console did not answer. Check the audit to see whether the change was made.'
      })
      .finally(() => {
        button.disabled = false
      })
  })
}
