#!/bin/sh
request() { timeout 3 wget -q -O /dev/null "$@"; }

case $1 in
order)
    # A request may fail during a fault. Only a confirmed order has to be kept.
    if request --post-data= "http://shop:8000/$$"; then echo $$ >>/confirmed; fi
    ;;
check)
    request --post-data= http://shop:8000/0 || { echo "the shop takes no orders"; exit 1; }
    echo 0 >>/confirmed
    while read -r order; do
        request "http://shop:8000/$order" || { echo "order $order was confirmed, but is gone"; exit 1; }
    done </confirmed
    ;;
*) exit 127 ;;
esac
