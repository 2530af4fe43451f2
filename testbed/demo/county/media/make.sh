#!/usr/bin/env bash
# Makes the radio's sentences and the camera's clip. It needs espeak-ng, sox, ffmpeg and fonts-noto-cjk.
set -euo pipefail
cd "$(dirname "$0")"

# Pauses are shortened, since a long one would close the gateway's squelch.
say() {
  espeak-ng -v cmn-latn-pinyin -s 175 --stdout "$2" |
    sox -R -t wav - -r 8000 -b 16 "$1.wav" gain -6 sinc 300-3400 silence -l 1 0.01 1% -1 0.15 1% norm -6
}
say report '这是演示。巡堤队报告，水位还在上涨，堤防正常。'
say count '一，二，三，四，五，六，七，八，九，十。'
say roger '巡堤队收到，复述。'

# Hills, a river with waves, and a gauge. The waves repeat after 4 s, so the clip loops without a jump.
shore='(170+3*sin(X/23+PI*T/2))'
hills='(95+28*sin(X/70)+11*sin(X/27+1))'
waves='(11*sin(9000/(Y-60)+X/31+PI*T)+6*sin(Y/5-X/19+PI*T/2))'
gauge='between(X,500,528)*between(Y,90,262+5*sin(PI*T))'
mark='lt(mod(Y,20),10)*lt(X,516)'
plane() { echo "if($gauge,if($mark,$1,235),if(gt(Y,$shore),$2+$waves,if(gt(Y,$hills),$3-Y/9,$4+Y/3)))"; }
ffmpeg -loglevel error -y -f lavfi -i 'color=s=640x360:r=10:d=4,format=gbrp' \
  -vf "geq=r='$(plane 200 128 66 104)':g='$(plane 30 112 98 114)':b='$(plane 30 84 74 128)',
       drawtext=font='Noto Sans CJK SC':text='演示画面 DEMO':x=20:y=18:fontsize=30:fontcolor=white" \
  -c:v libx264 -profile:v baseline -pix_fmt yuv420p -crf 29 -g 10 -threads 1 \
  -bsf:v filter_units=remove_types=6 -f h264 river.h264
