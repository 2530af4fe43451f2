<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import Icon from '../ui/Icon.vue'
import type { ImportOmission } from '../wire/types'

/** Lists the sheets, columns and rows of a file that the import leaves out, with the reasons. */
defineProps<{ omitted: ImportOmission[] }>()
const { t } = useI18n()

function placeOf(o: ImportOmission): string {
  const parts = [
    o.sheet && t('imports.omitted.sheet', { name: o.sheet }),
    o.column && t('imports.omitted.column', { name: o.head ? `${o.column}（${o.head}）` : o.column }),
    !o.reason.startsWith('sheet_') && t('imports.omitted.line', { n: o.line }),
  ]
  return parts.filter(Boolean).join(' ')
}
</script>

<template>
  <section class="omitted scroll" tabindex="0" :aria-label="$t('imports.omitted.title')" data-testid="import-omitted">
    <b class="warn"><Icon name="warn" /> {{ $t('imports.omitted.title') }}</b>
    <ul>
      <li v-for="(o, i) in omitted" :key="i">
        <b>{{ placeOf(o) }}</b> “{{ o.example }}”{{ o.count > 1 ? $t('imports.omitted.count', { n: o.count }) : '' }}
        — {{ $t(`imports.omitted.${o.reason}`) }}
      </li>
    </ul>
  </section>
</template>

<style scoped>
.omitted { flex: none; max-height: 11rem; padding: .4rem .8rem; border-radius: .4rem; background: var(--wait-bg); }
ul { margin: .2rem 0 0; padding-left: 1.2rem; }
</style>
