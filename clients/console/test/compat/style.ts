// Finds CSS features that the oldest supported browsers lack.
import type { CssNode, Declaration, WalkContext } from 'css-tree'
import { generate, parse, walk } from 'css-tree'
import type { Finding } from './features'
import { childrenOf, entry, isMissing } from './features'

/**
 * The MDN feature of each CSS function and unit. MDN lists them under their type, and names the units of a group
 * only in its description.
 */
const valueFeatures = new Map<string, string>()
for (const type of childrenOf('css.types')) valueFeatures.set(`${type}()`, `css.types.${type}`)
for (const type of ['color', 'image', 'gradient', 'basic-shape', 'easing-function', 'transform-function']) {
  for (const name of childrenOf(`css.types.${type}`)) valueFeatures.set(`${name}()`, `css.types.${type}.${name}`)
}
for (const name of childrenOf('css.types.length')) {
  const feature = `css.types.length.${name}`
  for (const [, unit] of entry(feature)?.__compat?.description?.matchAll(/<code>(\w+)</g) ?? []) valueFeatures.set(unit, feature)
}

function missingIn(d: Declaration, prefixes: string[]): string[] {
  if (d.property.startsWith('-')) return [] // a variable, or meant for one vendor
  const property = `css.properties.${d.property}`
  if (isMissing(property, prefixes)) return [property]
  const used: string[] = []
  walk(d.value, (n) => {
    if (n.type === 'Identifier') used.push(`${property}.${n.name}`)
    if (n.type === 'Function') used.push(valueFeatures.get(`${n.name}()`) ?? '')
    if (n.type === 'Dimension') used.push(valueFeatures.get(n.unit) ?? '')
  })
  return used.filter((f) => isMissing(f, prefixes))
}

/** Like missingIn, but allows a declaration whose block has the same property in a form that every browser knows. */
function missingWithoutFallback(d: Declaration, block: Declaration[]): string[] {
  const prefixes = ['-webkit-', '-moz-'].filter((p) => block.some((o) => o.property === p + d.property))
  // A value with var() replaces the fallback before the browser finds out that it can't use it.
  const hasFallback = !generate(d.value).includes('var(')
    && block.some((o) => o.property === d.property && !missingIn(o, prefixes).length)
  return hasFallback ? [] : missingIn(d, prefixes)
}

function featuresOf(n: CssNode, context: WalkContext): string[] {
  switch (n.type) {
    case 'Atrule': return [`css.at-rules.${n.name}`]
    case 'Feature': return [`css.at-rules.${n.kind}.${n.name.replace(/^(min|max)-/, '')}`]
    case 'FeatureRange': return [`css.at-rules.${n.kind}.range_syntax`]
    case 'NestingSelector': return ['css.selectors.nesting']
    case 'Rule': return context.rule ? ['css.selectors.nesting'] : []
    case 'PseudoElementSelector': return [`css.selectors.${n.name}`]
    case 'PseudoClassSelector': {
      const inner = n.children?.first
      const isList = inner?.type === 'SelectorList' && inner.children.size > 1
      return [`css.selectors.${n.name}`, ...(isList ? [`css.selectors.${n.name}.selector_list`] : [])]
    }
    default: return []
  }
}

/** Checks a style sheet, or a selector that a script uses. Rules guarded by `@supports` are skipped. */
export function checkStyle(file: string, text: string, context: 'stylesheet' | 'selectorList' = 'stylesheet'): Finding[] {
  const found: Finding[] = []
  walk(parse(text, { context }), function (n) {
    if (n.type === 'Atrule' && n.name === 'supports') return walk.skip
    const missing = featuresOf(n, this).filter((f) => isMissing(f))
    if (n.type === 'Declaration' && this.rule) {
      const block = this.block?.children.toArray().filter((c) => c.type === 'Declaration') ?? [n]
      missing.push(...missingWithoutFallback(n, block))
    }
    const prelude = this.rule?.prelude ?? (n.type === 'Atrule' ? n.prelude : this.atrule?.prelude)
    for (const feature of missing) {
      found.push({ file, feature, where: prelude ? generate(prelude).replace(/\[data-v-\w+\]/g, '') : text })
    }
    return undefined
  })
  return found
}
