// @vitest-environment node
import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import { beforeAll, describe, expect, it } from 'vitest'
import { oldest } from '../../build/browsers'
import { checkPages } from '../compat/pages'

const page = '<script defer src="/browser.js"></script><script type="module" src="/a.js"></script>'

describe('the check of the built pages', () => {
  const refused: [file: string, text: string, feature: string][] = [
    ['any.js', 'export const f = (a) => AbortSignal.any(a)', 'api.AbortSignal.any_static'],
    ['global.js', 'export const f = (a) => structuredClone(a)', 'api.structuredClone'],
    ['untyped.js', 'export const f = (t) => t.setCodecPreferences([])', 'api.RTCRtpTransceiver.setCodecPreferences'],
    ['typed.js', 'export const why = new AbortController().signal.reason', 'api.AbortSignal.reason'],
    ['builtin.js', 'export const last = [1].findLast(Boolean)', 'javascript.builtins.Array.findLast'],
    ['m-worker.js', 'export const last = [1].at(-1)', 'javascript.builtins.Array.at'],
    ['inline.js', `const jsContent = 'Object.hasOwn({}, "a")'`, 'javascript.builtins.Object.hasOwn'],
    ['option.js', "createImageBitmap(b, { imageOrientation: 'from-image' })", 'from-image'],
    ['signal.js', "const how = { signal: s }; window.addEventListener('a', f, how)", 'options_signal_parameter'],
    ['literal.js', 'export const r = /(?<=a)b/', 'lookbehind_assertion'],
    ['built.js', 'export const r = new RegExp("(?<!a)b", "gu")', 'lookbehind_assertion'],
    ['syntax.js', 'export class A { static { A.b = 1 } }', 'syntax'],
    ['selector.js', "document.querySelector('a:has(b)')", 'css.selectors.has'],
    ['string.js', `export const css = "a{inset:0}${'b{color:red}'.repeat(20)}"`, 'css.properties.inset'],
    ['has.css', 'a:has(b){color:red}', 'css.selectors.has'],
    ['container.css', '@container (min-width:1px){a{color:red}}', 'css.at-rules.container'],
    ['unit.css', 'a{height:1dvh}', 'viewport_percentage_units_dynamic'],
    ['mix.css', 'a{color:red;color:color-mix(in srgb,var(--a),red)}', 'css.types.color.color-mix'],
    ['prefix.css', 'a{user-select:none}', 'css.properties.user-select'],
    ['style.html', '<style>a{aspect-ratio:1}</style>', 'css.properties.aspect-ratio'],
  ]
  const allowed: [file: string, text: string][] = [
    ['polyfilled.js', 'export const last = [1].at(-1)'],
    ['tested.js', 'export const f = () => navigator.vibrate?.(1)'],
    ['lowered.js', 'export function f() { var a; (a = navigator.vibrate) == null || a.call(navigator, 1) }'],
    ['own.js', 'export const o = { toSorted() {} }; o.toSorted()'],
    ['fallback.css', 'a{height:1vh;height:1dvh;-webkit-user-select:none;user-select:none}'],
    ['supports.css', '@supports (aspect-ratio:1){a{aspect-ratio:1}}'],
  ]
  let found: ReturnType<typeof checkPages>
  const featuresIn = (file: string) => found.filter((f) => f.file.startsWith(file)).map((f) => f.feature)
  beforeAll(() => {
    found = checkPages(new Map([['index.html', page], ...[...refused, ...allowed].map(([f, text]) => [f, text] as const)]))
  }, 120000)

  it.each(refused)('refuses %s', (file, _, feature) => expect(featuresIn(file).join()).toContain(feature))
  it.each(allowed)('allows %s', (file) => expect(featuresIn(file)).toEqual([]))
})

describe('the script that runs first', () => {
  /** Runs browser.js in a fake browser without Array.prototype.at and Object.hasOwn. `shown` collects its texts. */
  function open(userAgent: string) {
    const shown: string[] = []
    const listeners: ((e: unknown) => void)[] = []
    const browser = {
      navigator: { userAgent, language: 'zh-CN' },
      window: { addEventListener: (_: string, f: (e: unknown) => void) => listeners.push(f) },
      document: {
        body: { appendChild() {} },
        createTextNode: (text: string) => shown.push(text),
        createElement: () => ({ noModule: false, style: {}, setAttribute() {}, appendChild() {} }),
        getElementById: (id: string) => (id === 'app' ? { getAttribute: () => null } : null),
      },
    }
    const run = (code: string): unknown => runInNewContext(code, browser)
    run('delete Array.prototype.at; delete Object.hasOwn')
    run(readFileSync('public/browser.js', 'utf8'))
    return { shown, run, fail: (error: string) => listeners.forEach((f) => f({ error: run(`new ${error}()`) })) }
  }
  const agents: [number, (version: number) => string][] = [
    [oldest.chrome, (v) => `Mozilla/5.0 (Windows NT 6.1) AppleWebKit/537.36 Chrome/${v}.0.4240.198 Safari/537.36`],
    [oldest.firefox, (v) => `Mozilla/5.0 (X11; Linux x86_64; rv:109.0) Gecko/20100101 Firefox/${v}.0`],
    [oldest.safari, (v) => `Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) Version/${v}.1 Safari/605.1.15`],
    [oldest.safari_ios, (v) => `Mozilla/5.0 (iPhone; CPU iPhone OS ${v}_0 like Mac OS X) MicroMessenger/8.0.20`],
  ]

  it.each(agents)('accepts version %i, and tells the one before it in one sentence', (version, agent) => {
    expect(open(agent(version)).shown).toEqual([])
    expect(open(agent(version - 1)).shown).toEqual([expect.stringMatching(new RegExp(`^[^。]*${version}[^。]*。$`))])
  })
  it("tells an unknown browser that can't parse the page's script", () => {
    const { shown, fail } = open('Unknown/1')
    fail('TypeError')
    expect(shown).toHaveLength(0)
    fail('SyntaxError')
    expect(shown).toHaveLength(1)
  })
  it('adds the functions that the check takes for granted', () => {
    const { run } = open('Unknown/1')
    expect(run('[[1, 2].at(-1), [1, 2].at(0), Object.hasOwn({ a: 1 }, "a"), Object.hasOwn({}, "toString")].join()'))
      .toBe('2,1,true,false')
  })
})
