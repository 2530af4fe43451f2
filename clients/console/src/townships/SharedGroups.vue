<script setup lang="ts">
import { onMounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSites } from '../sites/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { all, del, put } from '../wire/http'
import type { Sharing } from '../wire/types'

/** Ticks the groups that are shared with one site or, without a site, with all sites below. */
const { site = 0 } = defineProps<{ site?: number }>()
const { t } = useI18n()
const list = ref<Sharing[]>()
const load = () => attempt(async () => { list.value = await all<Sharing>('/sharings') })
onMounted(load)

const followsTree = (s: Sharing): boolean => !!s.others?.includes(site)
const isShared = (s: Sharing): boolean => (site ? followsTree(s) || !!s.named?.includes(site) : !!s.all)
async function change(s: Sharing, box: HTMLInputElement): Promise<void> {
  const path = `/sharings/${s.group}/${site ? `sites/${site}` : 'below'}`
  const shares = box.checked
  const sites = site ? useSites().nameOf(site) : t('townships.all_below')
  if (shares || await ask(t('townships.unshare_sure', { name: s.name, sites }), t('townships.unshare'), true)) {
    await attempt(() => (shares ? put(path, undefined) : del(path)))
  }
  await load()
  box.checked = isShared(list.value?.find((x) => x.group === s.group) ?? s) // it may have been refused
}
</script>

<template>
  <div class="row groups" role="group" :aria-label="$t(site ? 'townships.share_one' : 'townships.share_all')">
    <label v-for="s in list" :key="s.group" class="inline">
      <input
        type="checkbox" :checked="isShared(s)" :disabled="followsTree(s)" :data-testid="`share-${s.group}-${site || 'all'}`"
        @change="change(s, $event.target as HTMLInputElement)"
      />
      {{ s.name }} <small v-if="followsTree(s)" class="dim">{{ $t('townships.with_all') }}</small>
    </label>
    <span v-if="list?.length === 0" class="dim">{{ $t('townships.no_groups') }}</span>
  </div>
</template>

<style scoped>.groups { column-gap: var(--space-4); }</style>
