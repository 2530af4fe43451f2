<script setup lang="ts">
import { watchEffect } from 'vue'
import { useMatters } from '../matters'
import type { PageName } from '../pages'
import { pages } from '../pages'
import Icon from '../ui/Icon.vue'
import type { Section } from '../ui/page'
import { sections } from '../ui/page'
import { go, isElsewhere } from '../ui/view'
import { currentName, useRail } from './menu'

const [rail, matters] = [useRail(), useMatters()]
const lastShown: Partial<Record<Section, PageName>> = { pictures: 'video' }
watchEffect(() => { lastShown[pages[currentName.value].section] = currentName.value })

/** Opens the page that was open last. */
function open({ section, entries }: typeof rail.value[number]): void {
  const choices = [lastShown[section], ...entries.map((entry) => entry.name)]
  go(choices.find((name) => name && !isElsewhere(name)) ?? entries[0].name)
}
</script>

<template>
  <nav class="rail night" :aria-label="$t('frame.rail')">
    <button
      v-for="item in rail" :key="item.section" class="plain" :class="`to-${item.section}`"
      :data-testid="`rail-${item.section}`"
      :aria-current="item.section === pages[currentName].section || undefined"
      :title="item.entries.map((entry) => $t(`nav.${entry.name}`)).join('\n')"
      @click="open(item)"
    >
      <Icon :name="sections[item.section]" />{{ $t(`frame.section.${item.section}`) }}
      <b
        v-if="item.section === 'command' && matters.rows.length" class="corner"
        :class="{ urgent: matters.rows.some((m) => m.tone === 'life') }"
      >{{ matters.rows.length }}</b>
    </button>
    <a href="/help/" target="_blank" :title="$t('keys.guide')" data-testid="help-open">
      <Icon name="help" />{{ $t('frame.help') }}
    </a>
  </nav>
</template>

<style scoped>
.rail {
  flex: none; display: flex; flex-direction: column; gap: .15rem; width: 4rem; padding: var(--space-1);
  overflow: hidden auto;
  background: var(--frame);
}
a { text-decoration: none; }
button, a {
  position: relative; display: grid; justify-items: center; gap: .15rem; padding: .85rem 0 .4rem; color: var(--dim);
  font-size: var(--type-small);
}
button[aria-current] { background: var(--frame-on); color: var(--text); font-weight: 600; }
.icon { font-size: 1.2rem; } .to-system { margin-top: auto; } :lang(en) button { font-size: .7rem; }
.corner { top: -.1rem; right: -.1rem; line-height: 1rem; }
</style>
