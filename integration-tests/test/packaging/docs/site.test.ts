import { existsSync, globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { chromium, type Browser, type Page } from 'playwright-core'
import { root } from '../../../support/readmes/pages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { runCommand } from '../../../support/services/run-command.ts'

const output = join(root, 'site/dist/html')
/** GitHub Pages serves a project below a path. */
const home = 'http://127.0.0.1/manual/'
const timeoutMs = 300_000

/** The built file at an address. An address outside the site gives a file that does not exist. */
const fileAt = ({ origin, pathname }: URL): string =>
  join(
    output,
    decodeURI(origin + pathname)
      .replace(/\/$/, '/index.html')
      .replace(home, ''),
  )

await describeWithServices('the documentation site', ['chromium'], (services) => {
  let browser: Browser
  let pages: { url: string; file: string; html: string }[]

  beforeAll(async () => {
    await runCommand(process.execPath, ['--run', 'docs:build'], {
      cwd: root,
      env: { ...process.env, LITEBUS_SITE_BASE: '/manual' },
      timeoutMs: 900_000,
    })
    pages = globSync('**/*.html', { cwd: output }).map((path) => {
      const file = join(output, path)
      return { url: home + path, file, html: readFileSync(file, 'utf8') }
    })
    browser = await chromium.launch({
      executablePath: services.chromium,
      args: ['--disable-gpu', '--disable-quic'],
    })
  }, 1_000_000)
  afterAll(() => browser.close())

  /** Answers every request from the built files. */
  async function newPage(width: number): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height: 800 } })
    page.setDefaultTimeout(timeoutMs / 2)
    await page.route('**', (route) => {
      const path = fileAt(new URL(route.request().url()))
      return route.fulfill(existsSync(path) ? { path } : { status: 404 })
    })
    return page
  }

  test('every link and image leads to a file and anchor', () => {
    const anchors = new Map(pages.map(({ file, html }) => [file, new Set(html.match(/(?<= id=")[^"]+/g))]))
    function exists(target: URL): boolean {
      const anchor = decodeURIComponent(target.hash.slice(1))
      return anchor === '' ? existsSync(fileAt(target)) : anchors.get(fileAt(target))?.has(anchor) === true
    }
    const broken = pages.flatMap(({ url, html }) =>
      [...new Set(html.match(/(?<= (?:href|src)=")(?![a-z]+:)[^"]+/g))]
        .filter((link) => !exists(new URL(link, url)))
        .map((link) => `${url}: ${link}`),
    )
    expect(pages.map(({ url }) => url)).toContain(`${home}api/bus.html`)
    expect(broken).toEqual([])
  })

  test(
    'the search ranks the page that explains a term first, on a phone',
    async () => {
      await using page = await newPage(390)
      await page.goto(home)
      // The button works once Vue has taken over the static page.
      await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined')
      await page.getByRole('button', { name: 'Search' }).click()
      for (const [words, path] of Object.entries({
        clearTimeout: 'guides/sagas',
        'unique job': 'guides/timers',
        performance: 'operations/scaling',
        DLQ: 'operations/dead-letters',
        'delete old jobs': 'operations/postgresql',
        restore: 'operations/restore',
        retry: 'concepts/retries',
        createBus: 'api/bus',
      })) {
        await page.locator('#localsearch-input').fill(words)
        await expect(
          page.locator(`.results > :first-child .result[href*="${path}"]`).waitFor(),
        ).resolves.toBeUndefined()
      }
    },
    timeoutMs,
  )

  test(
    'the options page needs no horizontal scrolling on a phone',
    async () => {
      await using page = await newPage(390)
      await page.goto(`${home}reference/options.html`)
      const rightEdge =
        'Math.max(...[...document.querySelectorAll(".vp-doc *")].map((each) => each.getBoundingClientRect().right))'
      expect(await page.evaluate(rightEdge)).toBeLessThanOrEqual(390)
    },
    timeoutMs,
  )

  test.each([1280, 1440, 1920])(
    'the sidebar has its full width in a window of %i pixels',
    async (width) => {
      await using page = await newPage(width)
      await page.goto(home)
      expect((await page.locator('.VPSidebar').boundingBox())?.width).toBeGreaterThanOrEqual(272)
    },
    timeoutMs,
  )

  test(
    'every diagram is drawn',
    async () => {
      await using page = await newPage(1280)
      const withDiagrams = pages.filter(({ html }) => html.includes('<pre class="diagram"'))
      expect(withDiagrams).not.toHaveLength(0)
      for (const { url } of withDiagrams) {
        await page.goto(url)
        await page.locator('pre.diagram').first().waitFor({ state: 'detached' })
        expect(await page.locator('.diagram svg').count()).toBeGreaterThan(0)
      }
    },
    timeoutMs,
  )
})
