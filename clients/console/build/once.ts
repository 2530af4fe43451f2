import { fileURLToPath } from 'node:url'
import type { DirectiveTransform } from '@vue/compiler-dom'
import { createCallExpression, createSimpleExpression, DOMDirectiveTransforms } from '@vue/compiler-dom'

const path = fileURLToPath(new URL('../src/ui/once.ts', import.meta.url))
const NAME = '_once'

/** Compiles `v-on` as Vue does, but wraps each button's `@click` and each form's `@submit` in `once`. */
export const onOnce: DirectiveTransform = (directive, node, context) => {
  const compiled = DOMDirectiveTransforms.on(directive, node, context)
  const event = directive.arg && 'content' in directive.arg ? directive.arg.content : ''
  if (!['button click', 'form submit'].includes(`${node.tag} ${event}`)) return compiled
  if (!context.imports.some((x) => x.path === path)) context.imports.push({ exp: createSimpleExpression(NAME), path })
  return { ...compiled, props: compiled.props.map((p) => ({ ...p, value: createCallExpression(NAME, [p.value]) })) }
}
