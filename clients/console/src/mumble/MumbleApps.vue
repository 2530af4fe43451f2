<script setup lang="ts">
import { computed, ref } from 'vue'
import { useMumbleDevices } from './devices'
import { words } from './words'

/** Hands out and revokes links for Mumble apps. The desk names a unit. It shows nothing while the gateway is off. */
const props = defineProps<{ unit?: number }>()
const { devices, link, failed, make, revoke } = useMumbleDevices(props.unit)
const [name, revoking] = [ref(''), ref('')]
const isKept = computed(() => devices.value?.items?.some((d) => d.this_phone && d.id === link.value?.id))
const details = ['address', 'user', 'secret', 'fingerprint'] as const
</script>

<template>
  <section v-if="devices?.enabled || devices?.items?.length" class="mumble" data-testid="mumble">
    <b>{{ words.title }}</b>
    <small v-if="!unit" class="dim">{{ words.about }}</small>
    <div v-for="d in devices.items" :key="d.id" class="mumble-row" data-testid="mumble-device">
      <span>{{ d.this_phone ? words.this_phone : d.name }} · {{ d.online ? words.online : words.offline }}</span>
      <button data-testid="mumble-revoke" @click="revoking === d.id ? revoke(d.id) : revoking = d.id">
        {{ revoking === d.id ? words.sure : words.revoke }}
      </button>
    </div>
    <template v-if="link">
      <slot :link="link.link" :label="words.open" />
      <a :href="link.link" data-testid="mumble-open">{{ words.open }}</a>
      <small>
        {{ words.key }} {{ link.tls_only ? words.tls_only : '' }} {{ isKept ? '' : words.once }} {{ words.own }}
      </small>
      <details>
        <summary>{{ words.by_hand }}</summary>
        <div v-for="key in details" :key="key">{{ words[key] }} <code>{{ link[key] }}</code></div>
      </details>
    </template>
    <div v-else-if="devices.enabled" class="mumble-row">
      <input v-if="unit" v-model="name" maxlength="20" :placeholder="words.name" :aria-label="words.name">
      <button data-testid="mumble-make" @click="make(name)">
        {{ devices.items?.some((d) => d.this_phone) ? words.again : words.make }}
      </button>
    </div>
    <small v-if="failed" class="bad" role="alert">{{ failed }}</small>
  </section>
</template>

<style scoped>
.mumble { display: grid; gap: .5rem; }
.mumble-row { display: flex; align-items: center; gap: .5rem; }
.mumble-row > :first-child { flex: 1; min-width: 0; }
a {
  padding: .7rem; border: 1px solid; border-radius: .4rem; color: var(--accent); text-align: center;
  text-decoration: none;
}
code { word-break: break-all; user-select: all; }
</style>
