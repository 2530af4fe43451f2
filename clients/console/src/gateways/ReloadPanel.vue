<script setup lang="ts">
import FileMistakes from '../refusals/FileMistakes.vue'
import { attempt } from '../ui/fault'
import { stamp } from '../ui/time'
import { useReload } from './reload'
import { faultName } from './why'

const { results, busy, reload } = useReload()
const levels: Record<string, string> = { works: 'good', faulty: 'bad', untried: 'warn' }
</script>

<template>
  <section data-testid="reload-panel">
    <p>
      <button :disabled="busy" data-testid="reload" @click="attempt(reload)">{{ $t('gateways.reload.button') }}</button>
      <span class="dim">{{ $t('gateways.reload.hint') }}</span>
    </p>
    <div class="results" role="status" :tabindex="results.length ? 0 : undefined">
      <div v-for="r in results" :key="r.node" class="result" :data-testid="`reload-${r.node}`">
        <b>{{ r.node }}</b><span v-if="r.at" class="dim">{{ stamp(r.at) }}</span>
        <span v-if="r.unreached" class="bad">{{ $t('gateways.reload.unreached', { why: r.unreached }) }}</span>
        <div v-else-if="r.error" class="bad">
          {{ $t('gateways.reload.refused') }}<FileMistakes :complaints="r.error" />
        </div>
        <span v-else-if="r.waiting" class="warn">
          {{ $t('gateways.reload.waiting', { names: r.waiting.join(', ') }) }}
        </span>
        <span v-else>{{ $t(r.changes || r.applied ? 'gateways.reload.done' : 'gateways.reload.same') }}</span>
        <span v-for="c in r.changes" :key="c.name" :class="levels[c.state ?? '']">
          {{ $t(`gateways.reload.change.${c.change}`, { name: c.name }) }}
          <template v-if="c.fault">· {{ faultName(c.fault) }}</template>
          <template v-else-if="c.state">
            · {{ $t(c.state === 'works' ? 'gateways.up' : 'gateways.reload.untried') }}
          </template>
        </span>
        <span v-if="r.restart" class="warn">{{ $t('gateways.reload.restart', { keys: r.restart.join(', ') }) }}</span>
      </div>
    </div>
  </section>
</template>

<style scoped>
.results { max-height: 30vh; overflow: auto; } .result { margin-top: .4rem; }
p { margin: 0; }
p, .result { display: flex; flex-wrap: wrap; gap: .2rem 1rem; align-items: baseline; }
</style>
